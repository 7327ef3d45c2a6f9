package blueprint

import (
	"regexp"
	"strings"
	"testing"
)

// TestInternalTLSReachesEveryClient converts the files of a deployed cloud.
func TestInternalTLSReachesEveryClient(t *testing.T) {
	const computes = "computes { compute1: 10.0.0.21 }\n"
	all := Example + computes + "network: ovn\nhyperconverged: yes\nservices: " +
		strings.Join(ServiceNames(), " ") + "\n"
	plain := regexp.MustCompile(`(?m)pymysql://[^?\n]*$|tcp:(//)?10\.|^listeners\.tcp\.1|^ssl = false`)
	for _, description := range []string{all, passive + computes} {
		c, problems := Parse([]byte(description), "")
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		for _, list := range []func() []File{
			func() []File { return c.Files(c.Nodes[0], Secrets{}, Machine{}) },
			func() []File { return c.ComputeBundle(c.Computes[0], Secrets{}).Files() },
		} {
			texts := map[string]string{}
			for _, c.InternalTLS = range []bool{false, true} {
				for _, f := range list() {
					texts[f.Path] = f.Text(texts[f.Path])
				}
			}
			for _, f := range list() {
				text := texts[f.Path]
				if line := plain.FindString(text); line != "" || f.Text(text) != text {
					t.Errorf("%s has %q, or changes again", f.Path, line)
				}
				for use, need := range map[string]string{"rabbit://": "ssl_ca_file", "memcached_servers": "ENCRYPT",
					"ovn_sb_connection": "ovn_sb_ca_cert", "ovn-remote=": "set-ssl", "openstack-broker": "check-ssl",
					"listen openstack-chassis": "no-ssl-reuse"} {
					if strings.Contains(text, use) && !strings.Contains(text, need) {
						t.Errorf("%s has %s without %s", f.Path, use, need)
					}
				}
				for _, path := range regexp.MustCompile(tlsDirectory+`[\w.-]+`).FindAllString(text, -1) {
					if _, written := texts[path]; !written {
						t.Errorf("%s names %s, which this host lacks", f.Path, path)
					}
				}
			}
		}
	}
}

func TestDistributionKeepsErlangArguments(t *testing.T) {
	f := (&Cloud{InternalTLS: true}).secureDistribution(lines("", "", 0, "="))[1]
	got := f.Text("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+S 2' # small\n")
	if !regexp.MustCompile(`^RABBITMQ_\w+="-proto_dist [^"]* "'\+S 2' # small\nCTL_ERL_ARGS="-proto`).MatchString(got) {
		t.Errorf("got\n%s", got)
	}
}
