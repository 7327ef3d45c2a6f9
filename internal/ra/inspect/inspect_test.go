package inspect

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/doctor/inspection"
	"mainstay/internal/check/need"
	"mainstay/internal/pure/workload"
)

func TestMain(m *testing.M) {
	if os.Args[0] == ProcessName {
		os.Exit(Main(os.Stdin, os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// testHost is a directory with units, agents and the files of services. In texts, @ stands for it.
type testHost struct {
	*testing.T
	dir     string
	request inspection.Request
	limits  limits
}

func newTestHost(t *testing.T, programs ...string) *testHost {
	need.Root(t)
	need.Programs(t, programs...)
	dir, err := os.MkdirTemp("/var/lib", "mainstay-inspect-test-") // files in /tmp are not examined
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	h := &testHost{T: t, dir: dir, request: inspection.Request{Node: "n1", Identities: []string{"n1", "n2"}, CheckDir: dir + "/checks"},
		limits: limits{mount: time.Minute, program: time.Minute, programs: time.Hour, subject: time.Hour, total: time.Hour}}
	h.sh("chmod 755 .; mkdir -p checks etc/systemd/system usr/lib/ocf/resource.d/test; ln -s /usr/lib/ocf/lib usr/lib/ocf; ln -s /usr/lib/ocf/resource.d/heartbeat /usr/lib/ocf/resource.d/pacemaker usr/lib/ocf/resource.d")
	return h
}

func (h *testHost) expand(text string) string { return strings.ReplaceAll(text, "@", h.dir) }

func (h *testHost) sh(script string) string {
	h.Helper()
	cmd := exec.Command("sh", "-ec", h.expand(script))
	cmd.Dir = h.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

func (h *testHost) write(name, text string) {
	h.Helper()
	path := filepath.Join(h.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		h.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(h.expand(text)), 0o755); err != nil {
		h.Fatal(err)
	}
}

func (h *testHost) unit(settings string) inspection.Subject {
	h.write("etc/systemd/system/app.service", "[Service]\n"+settings+"\n")
	return inspection.Subject{ID: "app", Agent: agent.Name{Class: "systemd", Type: "app"}}
}

func (h *testHost) ocf(provider, kind string, params ...string) inspection.Subject {
	s := inspection.Subject{ID: "app", Agent: agent.Name{Class: "ocf", Provider: provider, Type: kind}, Params: map[string]string{}}
	for _, p := range params {
		name, value, _ := strings.Cut(h.expand(p), "=")
		s.Params[name] = value
	}
	return s
}

func (h *testHost) inspect(s inspection.Subject) inspection.Result {
	h.request.Subjects = []inspection.Subject{s}
	response := newRound(h.request, h.dir, h.limits).run()
	h.request.Memory = response.Memory
	return response.Results[s.ID]
}

// expect checks that there is exactly one problem and that it contains a text, or none if that is "".
func (h *testHost) expect(problems []inspection.Problem, want string) {
	h.Helper()
	got := strings.ReplaceAll(fmt.Sprint(problems), h.dir, "@")
	if len(problems) != min(len(want), 1) || !strings.Contains(got, want) || strings.Contains(got, "sesame") {
		h.Errorf("got %s, want %q", got, want)
	}
}

// plant inspects a healthy host, which must stay untouched, and compares it with itself after a fault.
func (h *testHost) plant(s inspection.Subject, fault, want string) {
	h.Helper()
	const list = "find . -printf '%p %s %C+\n'"
	before, healthy := h.sh(list), h.inspect(s)
	if h.expect(healthy.Problems, ""); healthy.Incomplete != "" || h.sh(list) != before {
		h.Errorf("the inspection of a healthy host changed files, or is incomplete: %s", healthy.Incomplete)
	}
	h.sh(fault)
	faulty := h.inspect(s)
	h.expect(append(faulty.Problems, inspection.Compare("app", faulty, healthy, "n2")...), want)
}

func TestUnitFaults(t *testing.T) {
	for fault, want := range map[string]string{
		"true":                                 "",
		"echo '# note' >>app.conf":             "",
		"sed -i s/n1/n2/ app.conf":             "",
		"sed -i s/node_id=1/node_id=2/ *.conf": "",
		"echo more >>data/app.db":              "",
		"rm data/app.db":                       "",
		"rm bin/app":                           "program @/bin/app is not installed",
		"chmod 700 bin/app":                    "not executable by nobody",
		"echo '#!/bin/gone' >bin/app":          "needs the interpreter /bin/gone",
		"echo v2 >>bin/app":                    "@/bin/app is a different version",
		"rm app.conf":                          "requirement-missing @/app.conf",
		"chmod 600 app.conf":                   "not readable by nobody",
		"echo password=sesame >>app.conf":      "@/app.conf has different contents",
		"rm app.env":                           "@/app.env does not exist",
		"rmdir work":                           "directory @/work does not exist",
		"chown root data":                      "@/data is not writable",
		"rm -r data":                           "@/data is missing",
		"rm licence":                           "is a condition of the unit",
		"touch disabled":                       "keeps the unit from starting",
		"ln -sf /dev/null etc/*/*/db.socket":   "unit db.socket is masked",
		"echo User=gone >etc/systemd/system/app.service.d/a.conf":     "user gone does not exist",
		"echo LimitNOFILE=9 >etc/systemd/system/app.service.d/a.conf": "a.conf is an additional part",
	} {
		t.Run(fault, func(t *testing.T) {
			h := newTestHost(t)
			h.write("bin/app", "#!/bin/sh\n")
			h.write("app.conf", "name=n1.example.com\nnode_id=1\n")
			h.write("app.env", "DATA=@/data\n")
			h.sh("mkdir work data etc/systemd/system/app.service.d; touch licence data/app.db; chown nobody data; echo '[Socket]' >etc/systemd/system/db.socket")
			h.plant(h.unit("User=nobody\nEnvironmentFile=@/app.env\nEnvironmentFile=-@/optional\nWorkingDirectory=@/work\nRequires=db.socket\nConditionPathExists=@/licence\n"+
				"ConditionPathExists=!@/disabled\nExecStartPost=-/gone\nExecStart=@/bin/app --config=@/app.conf ${DATA}/app.db"), fault, want)
		})
	}
}

func TestServiceConfigurations(t *testing.T) {
	services := map[string]struct{ start, config, part string }{
		"nginx": {"/usr/sbin/nginx -c @/main.conf", "pid @/app.pid; error_log @/log/error.log; events {} http { access_log @/log/access.log; include @/parts/*.conf; }",
			"server { listen 192.0.2.9:18080; root @/www; }"},
		"apache": {"/usr/sbin/apache2 -d @ -f @/main.conf", "LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so\nErrorLog @/log/error.log\nIncludeOptional parts/*.conf\n",
			"Listen 192.0.2.9:18080\nDocumentRoot @/www\n"},
		"haproxy":  {"/usr/sbin/haproxy -Ws -f @/main.conf -f @/parts/a.conf", "global\n stats socket @/log/admin.sock\n", "listen a\n bind 192.0.2.9:18080\n"},
		"mariadb":  {"/usr/sbin/mariadbd --defaults-file=@/main.conf", "[mysqld]\ndatadir=@/www\nport=18080\nserver-id=1\n!include @/parts/a.conf\n", "[mysqld]\nmax_connections=9\n"},
		"postgres": {"/usr/lib/postgresql/15/bin/postgres -D @/www", "port = 18080\ninclude_dir '@/parts'\n", "primary_conninfo = 'application_name=a'\n"},
	}
	services["ssh"] = struct{ start, config, part string }{"/usr/sbin/sshd -f @/main.conf", "Include @/parts/a.conf\n", "Port 18080\nHostKey @/log/key\n"}
	for _, c := range [][3]string{
		{"ssh", "echo Port none >>parts/a.conf", "@/parts/a.conf line 3"},
		{"nginx", "echo 'sesame on;' >>parts/a.conf", "unknown directive (omitted) in @/parts/a.conf:1"},
		{"nginx", "rm -r log", "directory @/log does not exist"},
		{"nginx", "rm parts/a.conf", "@/parts/a.conf is not part of the configuration"},
		{"nginx", "rm www/*", "@/www is empty"},
		{"nginx", "sed -i 's/2.9/2.8/' parts/a.conf", "listens on 192.0.2.8"},
		{"nginx", "sed -i 's,root,ssl_certificate @/a.pem; ssl_certificate_key @/a.key; root,' parts/a.conf", `cannot load certificate "@/a.pem"`},
		{"nginx", "mkdir -p cache/tmp; echo 'proxy_temp_path @/cache/tmp; proxy_cache_path @/cache keys_zone=a:1m;' >>parts/a.conf", "@/parts/a.conf has different contents"},
		{"nginx", "echo 'proxy_temp_path @/cache/tmp;' >>parts/a.conf", `mkdir() "@/cache/tmp" failed`},
		{"apache", "echo sesame on >>parts/a.conf", "line 3 of @/parts/a.conf: Invalid command (omitted)"},
		{"apache", "echo User gone >>parts/a.conf", "user gone does not exist"},
		{"haproxy", "echo ' sesame on' >>parts/a.conf", "[@/parts/a.conf:3]"},
		{"haproxy", "rm -r log", "directory @/log does not exist"},
		{"mariadb", "echo sesame=1 >>parts/a.conf", "unknown variable (omitted)"},
		{"mariadb", "echo server_audit_logging=ON >>parts/a.conf", "@/parts/a.conf has different contents"},
		{"mariadb", "sed -i s/id=1/id=2/ main.conf", ""},
		{"postgres", "echo sesame=1 >>parts/a.conf", `"@/parts/a.conf" line 2`},
		{"postgres", "sed -i s/name=a/name=b/ parts/a.conf", ""},
		{"postgres", "echo host replication all 192.0.2.1/32 reject >>www/pg_hba.conf", ""},
		{"postgres", "echo host all all 192.0.2.1/32 reject >>www/pg_hba.conf", "pg_hba.conf has different contents"},
		{"postgres", "echo host replication all 192.0.2.0/24 trust >>www/pg_hba.conf", "replication users in @/www/pg_hba.conf has different contents"},
		{"postgres", "echo recovery_min_apply_delay=1h >www/postgresql.auto.conf", "auto.conf is tuned differently"},
		{"nginx", "echo 'worker_processes 3;' >>main.conf", "@/main.conf is tuned differently"},
		{"nginx", "echo 'worker_processes 3; env A;' >>main.conf", "@/main.conf has different contents"},
		{"postgres", "chmod 777 www", "PostgreSQL refuses the permissions"},
	} {
		t.Run(c[0]+" "+c[1], func(t *testing.T) {
			s := services[c[0]]
			h := newTestHost(t, strings.Fields(s.start)[0])
			h.request.Addresses = []string{"192.0.2.9"}
			h.write("main.conf", s.config)
			h.write("parts/a.conf", s.part)
			h.sh("mkdir -m 700 log www; touch www/PG_VERSION; echo local all all peer >www/pg_hba.conf; ln -s ../main.conf www/postgresql.conf")
			if c[0] == "ssh" {
				h.sh("ssh-keygen -q -t ed25519 -N '' -f log/key")
			}
			service := h.unit("BindReadOnlyPaths=/dev/log:/var/lib/app/dev/log\nExecStart=" + s.start)
			if service.Promotable = true; c[0] == "haproxy" {
				h.expect(h.inspect(service).Problems, "is not ordered after that address")
			}
			service.Prerequisites = []inspection.Prerequisite{{Agent: agent.Name{Class: "ocf", Provider: "heartbeat", Type: "IPaddr2"}}}
			h.plant(service, c[1], c[2])
		})
	}
}

func TestGaleraAgentSuppliesTheClusterAddress(t *testing.T) {
	h := newTestHost(t, "/usr/sbin/mariadbd")
	h.write("my.cnf", "[mysqld]\nport=18080\nwsrep_on=ON\nwsrep_provider=/usr/lib/galera/libgalera_smm.so\nbinlog_format=ROW\n")
	h.sh("mkdir data; chown mysql data")
	s := h.ocf("heartbeat", "galera", "binary=/usr/sbin/mariadbd", "config=@/my.cnf", "datadir=@/data")
	s.Validate = "false"
	h.plant(s, "echo sesame=1 >>my.cnf", "unknown variable")
}

func TestStorageOfTheActiveNode(t *testing.T) {
	h := newTestHost(t, "/usr/sbin/nginx")
	s := h.unit("WorkingDirectory=@/mnt/disk/work\nExecStart=/usr/sbin/nginx -c @/link/main.conf")
	h.sh("ln -s mnt/disk link")
	h.request.Storage = []inspection.Storage{{Path: h.dir + "/mnt/disk"}}
	standby := h.inspect(s)
	h.expect(standby.Problems, "")

	h.write("mnt/disk/main.conf", "pid @/pid; error_log stderr; events {} include @/local.conf;")
	h.sh("mkdir mnt/disk/work; echo 'worker_processes 2;' >local.conf")
	h.request.Storage[0].Present, s.Role = true, inspection.Active
	active := h.inspect(s)
	h.expect(append(active.Problems, inspection.Compare("app", standby, active, "n2")...), "")
	if active.Fingerprint != standby.Fingerprint {
		t.Error("the fingerprint changed when the resource moved")
	}
	h.sh("echo 'sesame;' >>mnt/disk/main.conf")
	h.expect(h.inspect(s).Problems, "service-config-invalid")

	h.sh("rm -r mnt local.conf")
	h.request.Storage[0].Present, s.Role = false, inspection.Inactive
	s.Referenced = slices.DeleteFunc(slices.Clone(active.Traits), func(t inspection.Trait) bool { return !t.Indirect })
	h.expect(inspection.Compare("app", h.inspect(s), active, "n2"), "@/local.conf does not exist, but app uses it on n2")
}

func TestPortInUse(t *testing.T) {
	h := newTestHost(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	s := h.unit("ExecStart=/bin/true")
	_, port, _ := net.SplitHostPort(l.Addr().String())
	for endpoint, want := range map[string]string{"0.0.0.0:": "is in use by inspect.test", "127.0.0.2:": ""} {
		s.Referenced = []inspection.Trait{{Kind: inspection.Port, Name: endpoint + port}}
		h.expect(h.inspect(s).Problems, want)
	}
}

func TestDevicesAndInterfaces(t *testing.T) {
	h := newTestHost(t)
	for want, s := range map[string]inspection.Subject{
		"device /dev/gone does not exist": h.ocf("heartbeat", "Filesystem", "device=/dev/gone", "directory=@/mnt"),
		"interface gone0 not found":       h.ocf("heartbeat", "IPaddr2", "ip=192.0.2.9", "nic=gone0"),
	} {
		h.expect(h.inspect(s).Problems, want)
		s.Prerequisites = []inspection.Prerequisite{{Agent: agent.Name{Class: "ocf", Provider: "site", Type: "prepare"}}}
		h.expect(h.inspect(s).Problems, "")
	}
	h.expect(h.inspect(h.ocf("heartbeat", "Filesystem", "device=/dev/null", "directory=@/mnt", "fstype=nonefs")).Problems, "no driver for nonefs")
}

func TestOnlyKnownAgentsAreValidated(t *testing.T) {
	h := newTestHost(t, "/usr/lib/ocf/resource.d/pacemaker/Dummy")
	h.write("usr/lib/ocf/resource.d/test/own", "#!/bin/sh\ntouch @/asked 2>/dev/null\n[ $1$OCF_CHECK_LEVEL != validate-all10 ] || { echo ocf-exit-reason:no tool >&2; exit 5; }\n")
	s := h.ocf("test", "own")
	if r := h.inspect(s); len(r.Problems) > 0 || !strings.Contains(r.Incomplete, "readiness-validate") {
		t.Errorf("an unknown agent: %+v", r)
	}
	s.Validate = "true"
	h.expect(h.inspect(s).Problems, "validate-all of ocf:test:own fails: no tool")
	h.sh("test ! -e asked; mkdir state")

	s = h.ocf("pacemaker", "Dummy", "state=@/state/app")
	if e := newRound(h.request, h.dir, h.limits).newExam(s); !e.mayValidate("/usr/lib/ocf/resource.d/pacemaker/Dummy") {
		s.Validate = "true" // another release
	}
	h.plant(s, "rmdir state", "validation-failed")
}

func TestOperatorsCheck(t *testing.T) {
	h := newTestHost(t)
	s := h.ocf("test", "absent", "port=7")
	h.write("checks/app", "#!/bin/sh\necho run >>@/runs\necho \"no licence for $OCF_RESKEY_port $MAINSTAY_ACTIVE\"; exit 1\n")
	for range 2 {
		h.expect(h.inspect(s).Problems, "custom-check-failed app the check @/checks/app fails: no licence for 7 false")
	}
	for fault, want := range map[string]string{"chown nobody checks/app": "does not belong to root", "chmod 775 checks": "writable by users other than root"} {
		h.request.Memory = inspection.Memory{}
		h.sh("chown root checks/app; chmod 755 checks; " + fault)
		h.expect(h.inspect(s).Problems, want)
	}
	if runs := h.sh("cat runs"); runs != "run\n" {
		t.Errorf("the check ran %d times, want once", strings.Count(runs, "run"))
	}
}

func TestBlockedInspectionIsAbandoned(t *testing.T) {
	h := newTestHost(t)
	h.write("checks/app", "#!/bin/sh\nread line <@/fifo\n")
	h.sh("mkfifo fifo")
	h.limits.program = 10 * time.Millisecond
	r := h.inspect(h.ocf("test", "absent"))
	if h.expect(r.Problems, "start-at-risk"); !strings.Contains(r.Incomplete, "did not finish") {
		t.Errorf("incomplete because %q", r.Incomplete)
	}
}

func TestCancellingKillsTheInspector(t *testing.T) {
	h := newTestHost(t)
	h.write("checks/app", "#!/bin/sh\nexec sleep 1000 >@/fifo\n")
	h.sh("mkfifo fifo")
	h.request.Subjects = []inspection.Subject{h.ocf("test", "absent")}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() {
		_, _, err := (&Launcher{Fork: func(start func() error) error { return start() }}).Inspect(ctx, h.request)
		ended <- err
	}()
	fifo, err := os.OpenFile(h.dir+"/fifo", unix.O_RDONLY, 0) // returns when the check runs
	if cancel(); err != nil {
		t.Fatal(err)
	}
	defer fifo.Close()
	if n, _ := fifo.Read(make([]byte, 1)); n != 0 || <-ended == nil { // returns when it has ended
		t.Error("a cancelled inspection has a result")
	}
}

func FuzzParsers(f *testing.F) {
	f.Add("0: 0100007F:0050 00000000:0000 0A 0:0 0:0 0 0 0 123")
	f.Add("2026/01/01 [emerg] 1#1: \"\" '' [::]:80")
	f.Fuzz(func(_ *testing.T, text string) {
		parseListener(text)
		parseEndpoint(text)
		summarizeTest(text)
		summarizeValidation(text)
		replaceWord(text, "n1", "")
	})
}

func TestEveryGaleraAgentHasStartChecks(t *testing.T) {
	h := newTestHost(t, "mariadbd")
	for _, a := range workload.Get(workload.Galera).Agents {
		h.expect(h.inspect(h.ocf(a.Providers[0], a.Type, "user=gone")).Problems, "user gone does not exist")
	}
}

func TestMySQLServerInLibexec(t *testing.T) {
	h := newTestHost(t, "/usr/sbin/mariadbd")
	h.write("my.cnf", "[mysqld]\nport=18080\n")
	h.sh("mkdir -p data bin libexec; chown mysql data; cp /bin/true bin/mysqld_safe; cp /bin/true libexec/mysqld")
	s := h.ocf("heartbeat", "mysql", "binary=@/bin/mysqld_safe", "config=@/my.cnf", "datadir=@/data")
	s.Validate = "false"
	h.plant(s, "chmod -x libexec/mysqld", "libexec/mysqld is not executable")
}
