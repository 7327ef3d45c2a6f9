package secret

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/host"
)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestPeersFiles reads what Pacemaker 2.1.5 wrote for: cibsecret set d1 fake "pa ss".
func TestPeersFiles(t *testing.T) {
	s := Store{t.TempDir()}
	write(t, s.Dir+"/d1/fake", "pa ss\n")
	write(t, s.Dir+"/d1/fake.sign", "3c77afecdcc99443b7508b272c80e6bd\n")
	if x, err := s.Get("d1", "fake"); err != nil || string(x.Value) != "pa ss" {
		t.Errorf("have %+v, %v", x, err)
	}
	write(t, s.Dir+"/d1/fake", "other\n")
	if _, err := s.Get("d1", "fake"); !errors.Is(err, ErrMismatch) {
		t.Errorf("another value: %v", err)
	}
	if err := os.Remove(s.Dir + "/d1/fake.sign"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Get("d1", "fake"); !errors.Is(err, ErrUnsigned) {
		t.Errorf("without a sum: %v", err)
	}
	if _, err := s.Get("d1", "none"); !errors.Is(err, ErrMissing) {
		t.Errorf("nothing there: %v", err)
	}
}

func TestPut(t *testing.T) {
	s := Store{filepath.Join(t.TempDir(), "secrets")}
	when := time.Unix(1797616585, 5000)
	for _, x := range []Secret{{Resource: "b", Parameter: "p", Value: []byte("x"), Changed: when}, {Resource: "a", Parameter: "q", Value: []byte("line\nline\n"), Changed: when}, {Resource: "a", Parameter: "empty", Changed: when}, {Resource: "c", Parameter: "latin", Value: []byte("\xe9"), Changed: when}} {
		if err := s.Put(x); err != nil {
			t.Fatal(err)
		}
	}
	all, err := s.All()
	var names []string
	for _, x := range all {
		names = append(names, x.Resource+"."+x.Parameter+"="+string(x.Value))
		if !x.Changed.Equal(when) {
			t.Errorf("%s.%s changed at %v, want %v", x.Resource, x.Parameter, x.Changed, when)
		}
	}
	if want := []string{"a.empty=", "a.q=line\nline\n", "b.p=x", "c.latin=\xe9"}; err != nil || !slices.Equal(names, want) {
		t.Errorf("have %q, %v; want %q", names, err, want)
	}
	for path, mode := range map[string]os.FileMode{"": 0o700, "/a": 0o700, "/a/q": 0o600, "/a/q.sign": 0o600} {
		if info, err := os.Stat(s.Dir + path); err != nil || info.Mode().Perm() != mode {
			t.Errorf("%s: %v, %v; only root may read it", path, info, err)
		}
	}
	for range 2 { // what is gone may be deleted again
		if err := s.Put(Secret{Resource: "b", Parameter: "p", Gone: true}); err != nil {
			t.Error(err)
		}
	}
	if _, err := s.Get("b", "p"); !errors.Is(err, ErrMissing) {
		t.Errorf("a deleted secret: %v", err)
	}
}

// FuzzNames has names leave the directory, or take the place of a sum.
func FuzzNames(f *testing.F) {
	for _, n := range []string{"..", ".", "", "a/../../b", "x.sign", "a\x00b", "ok"} {
		f.Add(n, "p")
		f.Add("r", n)
	}
	f.Fuzz(func(t *testing.T, resource, parameter string) {
		s := Store{"/secrets"}
		path, err := s.path(resource, parameter)
		if err == nil && (filepath.Dir(filepath.Dir(path)) != s.Dir || filepath.Base(path) != parameter) {
			t.Errorf("%q of %q is at %s", parameter, resource, path)
		}
	})
}

func TestFill(t *testing.T) {
	s := Store{t.TempDir()}
	if err := s.Put(Secret{Resource: "db", Parameter: "passwd", Value: []byte("a=b\nc"), Changed: time.Now()}); err != nil {
		t.Fatal(err)
	}
	params := []cib.Attr{{Name: "login", Value: "me"}, {Name: "passwd", Value: Mark}, {Name: "url", Value: "lrm://x"}}
	in := host.Cmd{Env: []string{"OCF_RESKEY_login=me", "OCF_RESKEY_passwd=lrm://"}, Stdin: []byte("login=me\npasswd=lrm://\nport=1\n")}
	out, err := s.Fill(in, "db:1", Of(params))
	if err != nil || !slices.Equal(out.Env, []string{"OCF_RESKEY_login=me", "OCF_RESKEY_passwd=a=b\nc"}) || string(out.Stdin) != "login=me\npasswd=a=b c\nport=1\n" {
		t.Errorf("%q, %q, %v", out.Env, out.Stdin, err)
	}
	if in.Env[1] != "OCF_RESKEY_passwd=lrm://" {
		t.Error("the command that was given is changed")
	}
	if _, err := s.Fill(in, "other", Of(params)); !errors.Is(err, ErrMissing) {
		t.Errorf("of a resource without secrets: %v", err)
	}
}
