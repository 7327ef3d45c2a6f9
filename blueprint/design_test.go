package blueprint

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/conf"
)

const withPublic = Example + "public: 203.0.113.5/24 cloud.example.org\n"

func mustParse(t *testing.T, text string) *Cloud {
	t.Helper()
	c, problems := Parse([]byte(text), "f")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return c
}

func renderFiles(c *Cloud) map[string]string {
	out := map[string]string{}
	for _, f := range c.Files(c.Nodes[0], Secrets{Seed: []byte("x")}, Machine{}) {
		out[f.Path] = f.Text("")
	}
	return out
}

func TestDefaults(t *testing.T) {
	const week = 7 * 24 * time.Hour
	for _, c := range []struct {
		text     string
		previous *Defaults // nil for a new cloud
		want     Defaults
	}{
		{Example, nil, Defaults{TLSOff, week}},
		{withPublic, nil, Defaults{TLSPublic, week}},
		{Example + "public: 10.0.0.100/24 cloud.example.org", nil, Defaults{TLSAll, week}},
		{withPublic + "tls: off\nkey_rotation: never", nil, Defaults{TLSOff, Never}},
		{withPublic, &Defaults{}, Defaults{TLSOff, Never}},
		{withPublic + "certificate: /c.pem\nkey_rotation: 2 days", &Defaults{}, Defaults{TLSPublic, 48 * time.Hour}},
		{withPublic, &Defaults{TLSAll, time.Hour}, Defaults{TLSAll, week}},
	} {
		cloud := mustParse(t, c.text)
		if c.previous == nil {
			c.previous = new(cloud.NewDefaults())
		}
		if got := cloud.ApplyDefaults(*c.previous); got != c.want {
			t.Errorf("%q after %v: got %v, want %v", c.text, *c.previous, got, c.want)
		}
	}
}

func TestReview(t *testing.T) {
	two := strings.Replace(Example, "  node3: 10.0.0.13\n", "", 1)
	for _, c := range []struct {
		text     string
		rabbitMQ int
		want     string
	}{
		{Example, 4, ""}, {passive, 4, ""}, {Example + "queues: mirrored", 3, ""},
		{two, 3, "f:2: error: nodes: Galera and RabbitMQ need a majority"},
		{strings.Replace(two, "  node2: 10.0.0.12\n", "", 1), 3, "a single controller"},
		{Example + "queues: mirrored", 4, "f:7: error: queues: RabbitMQ 4 has no mirrored queues"},
	} {
		cloud, m := mustParse(t, c.text), Machine{RabbitMQ: c.rabbitMQ}
		refused, warned := cloud.Review(m, false), cloud.Review(m, true)
		if conf.Failed(refused) != (c.want != "") || !strings.Contains(fmt.Sprint(refused), c.want) || conf.Failed(warned) || len(warned) != len(refused) {
			t.Errorf("%q: new %v, deployed %v", c.text, refused, warned)
		}
	}
}

func TestDowngradeIsFound(t *testing.T) {
	plain, secure := renderFiles(mustParse(t, withPublic+"tls: off")), renderFiles(mustParse(t, withPublic+"tls: public"))
	for _, path := range []string{Balancer, "/etc/nova/nova.conf"} {
		if FindDowngrade(secure[path], plain[path]) == "" || FindDowngrade(plain[path], secure[path])+FindDowngrade(secure[path], secure[path]) != "" {
			t.Errorf("%s: wrong result", path)
		}
	}
}

func TestCheckAcceptsGeneratedFiles(t *testing.T) {
	all := clouds(t)
	all["tls"], all["passive tls"] = mustParse(t, withPublic+"tls: all"), mustParse(t, passive+"public: 203.0.113.5/24\ntls: public")
	all["internal tls"] = parseFor(t, Epoxy, Example+"network: ovn\ninternal_tls: yes\n")
	for name, c := range all {
		var sources []Source
		for path, text := range renderFiles(c) {
			if path == Balancer || !strings.Contains(path, "haproxy") {
				sources = append(sources, Source{Path: path, Text: text, Sure: true})
			}
		}
		if found := Check(sources); len(found) > 0 {
			t.Errorf("%s: %v", name, found)
		}
	}
}

func TestReviewWarnsOfAnAddressInAnotherSubnet(t *testing.T) {
	cloud := mustParse(t, strings.Replace(Example, "10.0.0.100/24", "10.0.1.100/24", 1))
	if got := fmt.Sprint(cloud.Review(Machine{}, false)); !strings.Contains(got, "f:1: warning: address: no node has an address in 10.0.1.0/24") {
		t.Errorf("new cloud: %s", got)
	}
	if got := cloud.Review(Machine{}, true); len(got) > 0 {
		t.Errorf("deployed cloud: %v", got)
	}
}

func TestChangesPassword(t *testing.T) {
	c := mustParse(t, Example+"services: keystone glance")
	have := renderFiles(c)
	for name, want := range map[string]string{"admin": Credentials, "glance.database": "/etc/glance/glance-api.conf", "rabbitmq": ""} {
		for _, f := range c.Files(c.Nodes[0], Secrets{Seed: []byte("x"), Own: map[string]string{name: "another-password"}}, Machine{}) {
			if got := ChangesPassword(have[f.Path], f.Text(have[f.Path])); got != (f.Path == want) || ChangesPassword("", f.Text("")) {
				t.Errorf("a new password for %s, %s: %t", name, f.Path, got)
			}
		}
	}
}

func TestCheckValidatesADescription(t *testing.T) {
	for text, want := range map[string]string{Example: "[]", Example + "wokers: 3": "f:7: error: wokers: unknown key"} {
		if got := fmt.Sprint(Check([]Source{{Path: "f", Text: text}})); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
