package crmtools

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/redact"
)

// reportFiles are copied into a report where they are there, under these names.
var reportFiles = [][2]string{{"/etc/mainstay/cluster.conf", "cluster.conf"}, {"/etc/corosync/corosync.conf", "corosync.conf"}, {"/etc/os-release", "os-release"},
	{"/etc/drbd.conf", "drbd.conf"}, {"/proc/meminfo", "meminfo.txt"}, {"/proc/loadavg", "loadavg.txt"}}

// maxReportFile bounds what a report takes of one file: its end, in bytes.
const maxReportFile = 8 << 20

// reportOptions are crm_report's.
type reportOptions struct {
	from, to          time.Time
	dest, rsh, user   string
	hide, logs, marks []string // patterns of names to blot out; further logs; patterns of what is wrong
	nodes             []string
	plain, alone      bool
	noSearch, toPipe  bool
	preferShell       bool
}

// crmReport is crm_report: an archive of what is needed to understand a problem. Nodes
// hold the same configuration and state, which this one tells; what else they have,
// their logs above all, each collects by itself when it is asked through the cluster, or over ssh.
func crmReport(ctx context.Context, env *face.Env, args []string) face.Code {
	var o reportOptions
	f := newFlags(env, "collect logs and cluster state for a problem report")
	from, to := o.declare(f)
	if code, done := f.parse(args); done {
		return code
	}
	if *from == "" {
		return f.usage("you have to specify a start time with --from")
	}
	o.preferShell = f.Changed("rsh") || f.Changed("user")
	var err error
	if o.from, err = reportTime(*from, env.Now()); err != nil {
		return f.usage("%v", err)
	}
	o.to = env.Now()
	if *to != "" {
		if o.to, err = reportTime(*to, env.Now()); err != nil {
			return f.usage("%v", err)
		}
	}
	for _, pattern := range slices.Concat(o.hide, o.marks) {
		if _, err := regexp.Compile("(?i:" + pattern + ")"); err != nil { // it would hide nothing, or find nothing
			return f.usage("invalid pattern %q: %v", pattern, err)
		}
	}
	for _, a := range f.Args() {
		if o.dest != "" {
			return f.usage("unexpected argument %q", a)
		}
		o.dest = a
	}
	if o.dest == "" {
		o.dest = "pcmk-" + env.Now().Format("Mon-02-Jan-2006")
	}
	return o.run(ctx, env)
}

// declare adds the options.
func (o *reportOptions) declare(f *flags) (from, to *string) {
	from = f.StringP("from", "f", "", "start of the period to collect")
	to = f.StringP("to", "t", "", "end of the period to collect (default: now)")
	f.StringVar(&o.dest, "dest", "", "file or directory to write, without extension")
	f.BoolVarP(&o.plain, "as-directory", "d", false, "create a directory instead of an archive")
	f.StringArrayVarP(&o.hide, "sanitize", "p", nil, "redact the values of names that match this pattern, in addition to passw.*")
	f.StringArrayVarP(&o.nodes, "nodes", "n", nil, "nodes to collect from (default: all cluster nodes)")
	f.BoolVarP(&o.alone, "single-node", "S", false, "collect from the local node only")
	f.StringArrayVarP(&o.logs, "logfile", "l", nil, "additional log file to collect")
	f.BoolVarP(&o.noSearch, "no-search", "M", false, "collect only the specified log files")
	f.StringArrayVarP(&o.marks, "analysis", "L", nil, "pattern to search for in the logs, in addition to CRIT: and ERROR:")
	f.StringVarP(&o.user, "user", "u", "root", "user for logging in to other nodes")
	f.StringVarP(&o.rsh, "rsh", "e", "ssh -T", "remote shell command for reaching other nodes")
	f.BoolVar(&o.toPipe, "to-standard-output", false, "")
	for _, name := range []string{"cluster c", "max-depth D", "cts T"} {
		long, short, _ := strings.Cut(name, " ")
		f.StringArrayP(long, short, nil, "")
		f.hide(long)
	}
	for _, name := range []string{"corosync C", "sos-mode ", "features ", "cts-log "} {
		long, short, _ := strings.Cut(name, " ")
		f.BoolP(long, short, false, "")
		f.hide(long)
	}
	f.BoolVarP(&f.version, "old-version", "v", false, "")
	f.hide("old-version", "to-standard-output")
	return from, to
}

// run collects and writes.
func (o *reportOptions) run(ctx context.Context, env *face.Env) face.Code {
	host, _ := os.Hostname() // a report without it is still one
	parts := o.gather(ctx, env, host)
	if o.toPipe {
		if err := writeTar(env.Stdout, "", parts, env.Now()); err != nil {
			env.Errorf("%s: %v\n", env.Name, err)
			return face.IOError
		}
		return face.OK
	}
	if !o.alone {
		o.others(ctx, env, host, parts)
	}
	o.summarize(env, host, parts)
	name := o.dest
	var err error
	if o.plain {
		err = writeTree(name, parts)
	} else {
		name, err = writeArchive(ctx, name, parts, env.Now())
	}
	if err != nil {
		env.Errorf("%s: %v\n", env.Name, err)
		return face.CantCreate
	}
	env.Printf("Collected results are available in %s\n", name)
	return face.OK
}

// reportTime reads a time; one of the day alone is of today.
func reportTime(text string, now time.Time) (time.Time, error) {
	text = strings.TrimSpace(text)
	for _, form := range []string{"15:04:05", "15:04"} {
		if t, err := time.Parse(form, text); err == nil {
			return time.Date(now.Year(), now.Month(), now.Day(), t.Hour(), t.Minute(), t.Second(), 0, now.Location()), nil
		}
	}
	return cib.ParseTime(text, now.Location())
}

// gather collects what this node has; names begin with the node's.
func (o *reportOptions) gather(ctx context.Context, env *face.Env, host string) map[string][]byte {
	// The current and past CIBs come first: their secrets are then removed from the logs too.
	secrets := newRedactor(o.hide)
	if root, err := env.CIB(ctx); err == nil { // cib.xml reports the error
		secrets.Learn(root)
	}
	parts, err := pastParts(ctx, env, host, secrets)
	if err != nil {
		parts = map[string][]byte{host + "/history.txt": []byte(face.Describe(err) + "\n")}
	}
	put := func(name string, text []byte) { parts[host+"/"+name] = []byte(secrets.Log(string(text))) }
	for _, c := range []struct {
		file string
		argv []string
	}{
		{"crm_mon.txt", []string{"crm_mon", "-1", "-r", "-n", "-f", "-o", "-t", "-A", "-c", "-L"}},
		{"crm_mon.xml", []string{"crm_mon", "--output-as=xml"}},
		{"members.txt", []string{"crm_node", "-l"}},
		{"crm_verify.txt", []string{"crm_verify", "-L", "-VV"}},
		{"fencing.txt", []string{"stonith_admin", "-H", "*", "-V"}},
		{"cib.xml", []string{"cibadmin", "-Q"}},
	} {
		var out bytes.Buffer
		e := *env
		e.Name, e.Stdout, e.Stderr, e.Terminal = c.argv[0], &out, &out, false
		if code := Lookup(c.argv[0])(ctx, &e, c.argv[1:]); code != face.OK {
			fmt.Fprintf(&out, "exit code %d\n", code)
		}
		text := out.Bytes()
		if root, err := cib.Parse(text); err == nil {
			text = secrets.Document(root).AppendXML(nil, true)
		} else {
			text = []byte(secrets.Log(string(text)))
		}
		parts[host+"/"+c.file] = text
	}
	for _, file := range reportFiles {
		if text, err := bounded.ReadFile(file[0]); err == nil {
			put(file[1], text)
		}
	}
	parts[host+"/availability.json"] = o.readAvailability(ctx, env)
	if !o.noSearch {
		parts[host+"/failures.json"] = o.readFailures(ctx, env, secrets.Text)
	}
	put("sysinfo.txt", sysinfo(ctx))
	for name, text := range o.logTexts(ctx, host) {
		put(name, text)
	}
	return parts
}

// newRedactor also redacts the names that match the validated patterns of --sanitize.
func newRedactor(patterns []string) *redact.Redactor {
	r := new(redact.Redactor)
	for _, p := range patterns {
		r.Names = append(r.Names, regexp.MustCompile(`^(?i:`+p+`)$`))
	}
	return r
}

// writeTree writes a report as a directory.
func writeTree(dir string, parts map[string][]byte) error {
	for name, text := range parts {
		to := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
			return fmt.Errorf("cannot write the report: %w", err)
		}
		if err := os.WriteFile(to, text, 0o600); err != nil {
			return fmt.Errorf("cannot write the report: %w", err)
		}
	}
	return nil
}

// writeArchive writes a report as a compressed archive, only for its owner, and returns
// its name: by bzip2 where that is installed, as others have it, else by gzip.
func writeArchive(ctx context.Context, name string, parts map[string][]byte, now time.Time) (string, error) {
	bzip, missing := exec.LookPath("bzip2")
	top := filepath.Base(name)
	name += ".tar.bz2"
	if missing != nil {
		name = strings.TrimSuffix(name, ".bz2") + ".gz"
	}
	out, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return name, fmt.Errorf("cannot write the report: %w", err)
	}
	defer out.Close()
	if missing != nil {
		z := gzip.NewWriter(out)
		if err := errors.Join(writeTar(z, top, parts, now), z.Close()); err != nil {
			return name, fmt.Errorf("cannot write the report: %w", err)
		}
		return name, nil
	}
	c := exec.CommandContext(ctx, bzip, "-9c")
	var text bytes.Buffer
	if err := writeTar(&text, top, parts, now); err != nil {
		return name, fmt.Errorf("cannot write the report: %w", err)
	}
	c.Stdin, c.Stdout = &text, out
	if err := c.Run(); err != nil {
		return name, fmt.Errorf("cannot compress the report: %w", err)
	}
	return name, nil
}

// writeTar writes the parts as an archive below a directory, "" for none.
func writeTar(to io.Writer, top string, parts map[string][]byte, now time.Time) error {
	w := tar.NewWriter(to)
	if top != "" { // who reads reports finds their directory by the first entry
		if err := w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: top + "/", Mode: 0o700, ModTime: now}); err != nil {
			return err
		}
	}
	for _, name := range sortedNames(parts) {
		h := &tar.Header{Name: path.Join(top, name), Mode: int64(fs.FileMode(0o600)), Size: int64(len(parts[name])), ModTime: now}
		if err := w.WriteHeader(h); err != nil {
			return err
		}
		if _, err := w.Write(parts[name]); err != nil {
			return err
		}
	}
	return w.Close()
}

// sortedNames are the names of a report's parts, in order.
func sortedNames(parts map[string][]byte) []string {
	out := make([]string, 0, len(parts))
	for n := range parts {
		out = append(out, n)
	}
	slices.Sort(out)
	return out
}
