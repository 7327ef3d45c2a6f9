package blueprint

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func say(t *testing.T, files ...Source) string {
	t.Helper()
	var b strings.Builder
	for _, p := range Check(files) {
		if p.Remedy == "" || p.Msg == "" {
			t.Errorf("%s: without words or remedy", p)
		}
		b.WriteString(p.String() + "\n")
	}
	return b.String()
}

func TestCheckFinds(t *testing.T) {
	const galera = "[mysqld]\nwsrep_on=ON\nwsrep_provider=/usr/lib/galera/libgalera_smm.so\ninnodb_autoinc_lock_mode=2\nbind-address=10.0.0.1\n"
	const proxy = "defaults\n timeout client 3h\n timeout server 3h\nlisten db\n bind 10.0.0.9:3306\n default-server check on-marked-down shutdown-sessions\n server a 10.0.0.1:3306\n server b 10.0.0.2:3306 backup\n"
	for _, c := range []struct {
		name  string
		files []Source
		want  []string // what is said, in this order; nothing besides
	}{
		{"a broker that nobody asks", []Source{{Path: "nova.conf", Text: "[DEFAULT]\nrabbit_host = 10.0.0.1\n"}}, []string{"nova.conf:2: error: rabbit_host"}},
		{"no broker at all", []Source{{Path: "/etc/nova/nova.conf", Text: "[DEFAULT]\n", Sure: true}}, []string{"error: transport_url: this option is not set"}},
		{"a fragment needs no broker", []Source{{Path: "nova.conf", Text: "[DEFAULT]\n"}}, nil},
		{"Identity 2", []Source{{Path: "x.conf", Text: "[keystone_authtoken]\nauth_url=http://k:35357/v2.0\n"}}, []string{"x.conf:2: error: auth_url: Keystone no longer supports /v2.0", "port 35357"}},
		{"version 2.0 of the network API is alive", []Source{{Path: "x.conf", Text: "[neutron]\nendpoint_override=http://n:9696/v2.0\n"}}, nil},
		{"Windows, a mark, a comment", []Source{{Path: "x.conf", Text: "\ufeff[DEFAULT]\r\n# rabbit_host = a\r\nrabbit_host = b\r\n"}}, []string{"x.conf:3: error: rabbit_host"}},
		{"driver of another release", []Source{{Path: "keystone.conf", Text: "[catalog]\ndriver = keystone.catalog.backends.sql.Catalog\n[identity]\ndriver = sql\n"}}, []string{"keystone.conf:2: error: driver"}},
		{"old scheme", []Source{{Path: "x.conf", Text: "[database]\nconnection = mysql://a:b@c/d\n"}}, []string{"x.conf:2: error: connection: this URL requires a driver"}},
		{"a service on all addresses", []Source{{Path: "/etc/default/keystone", Text: "DAEMON_ARGS=\"--http-socket :5000 --ini x\"\n"}}, []string{"error: DAEMON_ARGS: the service listens on port 5000 on all"}},
		{"glance beside the balancer", []Source{{Path: "glance-api.conf", Text: "[DEFAULT]\n"}, {Path: "haproxy.cfg", Text: "listen g\n bind 10.0.0.9:9292\n server a 10.0.0.1:9292 check\n"}}, []string{"error: bind_host: Glance listens on all addresses and HAProxy on 10.0.0.9:9292"}},
		{"local volumes under a common name", []Source{{Path: "cinder.conf", Text: "[DEFAULT]\nhost = openstack\n[lvm]\nvolume_driver = cinder.volume.drivers.lvm.LVMVolumeDriver\n"}}, []string{"cinder.conf:4: warning: volume_driver"}},
		{"quorum and mirrors", []Source{{Path: "x.conf", Text: "[oslo_messaging_rabbit]\nrabbit_ha_queues = True\nrabbit_quorum_queue = true\n"}}, []string{"x.conf:2: error: rabbit_ha_queues: mirrored queues and quorum"}},
		{"sound database", []Source{{Path: "a.cnf", Text: galera + "wsrep_cluster_address=gcomm://10.0.0.1,10.0.0.2\n"}, {Path: "haproxy.cfg", Text: proxy}}, nil},
		{"a later file wins", []Source{{Path: "a.cnf", Text: "[mysqld]\nbind-address=127.0.0.1\n"}, {Path: "b.cnf", Text: galera + "wsrep_cluster_address=gcomm://10.0.0.1,10.0.0.2\n"}}, nil},
		{"only this machine", []Source{{Path: "b.cnf", Text: galera + "wsrep_cluster_address=gcomm://10.0.0.1,10.0.0.2\n"}, {Path: "z.cnf", Text: "[mysqld]\nbind-address=127.0.0.1\n"}}, []string{"z.cnf:2: error: bind_address: the server is reachable only from this node"}},
		{"a member is missing", []Source{{Path: "a.cnf", Text: galera + "wsrep_cluster_address=gcomm://10.0.0.1\n"}, {Path: "haproxy.cfg", Text: proxy}}, []string{"a.cnf:6: error: wsrep_cluster_address: the list omits 10.0.0.2, which HAProxy uses"}},
		{"a cluster at each start", []Source{{Path: "a.cnf", Text: galera + "wsrep_cluster_address='gcomm://'\n"}}, []string{"error: wsrep_cluster_address: an empty list bootstraps a new cluster"}},
		{"several writers", []Source{{Path: "haproxy.cfg", Text: strings.Replace(proxy, " backup", "", 1)}}, []string{"haproxy.cfg:4: error: db: 2 Galera servers receive writes"}},
		{"milliseconds", []Source{{Path: "haproxy.cfg", Text: strings.Replace(proxy, "client 3h", "client 50000", 1)}}, []string{"haproxy.cfg:2: error: timeout client: HAProxy closes idle database connections"}},
		{"own timeouts of a section", []Source{{Path: "haproxy.cfg", Text: strings.Replace(proxy, "client 3h", "client 1m", 1) + " timeout client 1d\n"}}, nil},
		{"nobody looks", []Source{{Path: "haproxy.cfg", Text: "listen k\n bind :5000\n server a 10.0.0.1:5000\n"}}, []string{"haproxy.cfg:3: warning: a: the server has no health check"}},
		{"two at one port", []Source{{Path: "haproxy.cfg", Text: "listen k\n bind *:5000\n server a 10.0.0.1:5000 check\nlisten l\n bind 10.0.0.9:5000\n server a 10.0.0.1:5000 check\n"}}, []string{"haproxy.cfg:1: error: k: section l (line 4) also listens on port 5000"}},
		{"a database of one machine", []Source{{Path: "x.conf", Text: "[database]\nconnection = mysql+pymysql://a:b@localhost/d\n"}}, []string{"x.conf:2: warning: connection: the service uses only the server on this node"}},
		{"a balancer of each machine", []Source{{Path: "x.conf", Text: "[database]\nconnection = mysql+pymysql://a:b@127.0.0.1/d\n"}, {Path: "haproxy.cfg", Text: strings.Replace(proxy, "10.0.0.9", "127.0.0.1", 1)}}, nil},
		{"nobody told keystone an address", []Source{{Path: "/etc/keystone/keystone.conf", Text: "[database]\n", Sure: true}, {Path: "haproxy.cfg", Text: "listen k\n bind 10.0.0.9:5000\n server a 10.0.0.1:5000 check\n"}},
			[]string{"/etc/keystone/keystone.conf: error: keystone: the service listens on all addresses and HAProxy on 10.0.0.9:5000"}},
		{"sessions of one node", []Source{{Path: "local_settings.py", Text: "SESSION_ENGINE = 'django.contrib.sessions.backends.file'\n"}}, []string{"warning: SESSION_ENGINE"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			rest := say(t, c.files...)
			if strings.Count(rest, "\n") != len(c.want) {
				t.Errorf("wanted %d findings, got\n%s", len(c.want), rest)
			}
			for _, w := range c.want {
				_, after, ok := strings.Cut(rest, w)
				if !ok {
					t.Fatalf("nothing says %q in\n%s", w, rest)
				}
				rest = after
			}
		})
	}
}

// The file of the OpenStack High Availability Guide has all its slips named.
func TestCheckGuide(t *testing.T) {
	text, err := os.ReadFile("testdata/guide-haproxy.cfg")
	if err != nil {
		t.Fatal(err)
	}
	said := say(t, Source{Path: "haproxy.cfg", Text: string(text)})
	for _, want := range []string{"3 Galera servers", "the bind address is still a placeholder in 14 sections", "invalid address 10.0.0.2.42", "timeout client", "timeout server",
		"port 9200", "Glance's registry", "Keystone's admin port", "Nova's EC2 API", "Ceilometer's API", "requests to port 6082 are forwarded to nova-console"} {
		if !strings.Contains(said, want) {
			t.Errorf("nothing says %q in\n%s", want, said)
		}
	}
}

// The cloud's own files have nothing of what the check finds.
func TestOwnFilesAreSound(t *testing.T) {
	for name, c := range clouds(t) {
		var files []Source
		for _, f := range c.Files(c.Nodes[0], Secrets{Seed: []byte("x")}, Machine{}) {
			if !f.Secret {
				files = append(files, Source{Path: f.Path, Text: f.Text(""), Sure: true})
			}
		}
		if said := say(t, files...); said != "" {
			t.Errorf("%s:\n%s", name, said)
		}
	}
}

func FuzzCheck(f *testing.F) {
	text, err := os.ReadFile("testdata/guide-haproxy.cfg")
	if err != nil {
		f.Fatal(err)
	}
	f.Add("haproxy.cfg", string(text))
	f.Add("a.cnf", "[mysqld]\nwsrep_cluster_address=gcomm://a,b?x\n")
	f.Add("cinder.conf", "[DEFAULT]\nhost=\n[a]\nvolume_driver=LVMVolumeDriver")
	f.Fuzz(func(t *testing.T, path, text string) {
		for _, p := range Check([]Source{{path, text, true}}) {
			if p.Msg == "" || p.Remedy == "" || p.Line < 0 || p.Line > strings.Count(text, "\n")+1 {
				t.Errorf("%+v", p)
			}
		}
	})
}

func TestSecretsAreHidden(t *testing.T) {
	s := Secrets{Seed: []byte("x")}
	for _, line := range []string{"+password = hunter2", "-connection=mysql+pymysql://a:hunter2@h/d", "+[x] admin_password: hunter2", "transport_url = rabbit://a:hunter2@h1,b:hunter2@h2/",
		"-connection = mysql://a:hunter2,@x@h/d", `  "password_hash": "hunter2",`, "SECRET_KEY = 'hunter2'", "-wsrep_sst_auth=a:hunter2"} {
		if got := s.Hide(line); strings.Contains(got, "hunter2") || !strings.Contains(got, hidden) {
			t.Errorf("%q became %q", line, got)
		}
	}
	if got := s.Hide("bind 10.0.0.1:80"); got != "bind 10.0.0.1:80" {
		t.Errorf("became %q", got)
	}
	if slices.Contains([]string{s.Of("a"), ""}, s.Of("b")) {
		t.Error("two names have one secret")
	}
}
