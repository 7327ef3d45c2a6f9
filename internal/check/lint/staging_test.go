package lint

import "testing"

func TestStaging(t *testing.T) {
	for _, c := range []struct {
		file, code string
		want       int
	}{
		{"internal/x/x.go", `import "github.com/google/renameio/v2"`, 1},
		{stagingFile, `import "github.com/google/renameio/v2"`, 0},
		{"internal/x/x.go", `func f() { os.CreateTemp(dir, ""); os.Rename(a, b) }`, 1},
		{"internal/x/x.go", `func f() { os.MkdirTemp("", ""); os.Rename(a, b) }`, 1},
		{"internal/x/x.go", `func f() { os.CreateTemp("", "") }; func g() { os.Rename(a+".new", a) }`, 0},
	} {
		got := checkStaging(FromFiles(map[string][]byte{c.file: []byte("package x\n" + c.code)}))
		if len(got) != c.want {
			t.Errorf("%q in %s: got %v, want %d findings", c.code, c.file, got, c.want)
		}
	}
}
