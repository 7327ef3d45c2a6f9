package bounded

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/text/bzip"
)

// writeSparse creates a file that has zeros after its first bytes.
func writeSparse(t *testing.T, name string, start []byte, size int64) string {
	t.Helper()
	name = filepath.Join(t.TempDir(), name)
	if err := errors.Join(os.WriteFile(name, start, 0o600), os.Truncate(name, size)); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestLimits(t *testing.T) {
	for _, c := range []struct {
		start      string
		size, want int64
	}{{"a", MaxInput, MaxInput}, {"a", MaxInput + 1, 0}, {"<", MaxInput + 1, MaxInput + 1}, {"<", MaxXML + 1, 0}} {
		file, err := os.Open(writeSparse(t, "input", []byte(c.start), c.size))
		if err != nil {
			t.Fatal(err)
		}
		if n, err := io.Copy(io.Discard, NewReader(file)); n != c.want || (err == nil) != (c.want > 0) {
			t.Errorf("%+v: read %d bytes: %v", c, n, err)
		}
		file.Close()
	}
}

func TestInputOfUnknownSize(t *testing.T) {
	stream, err := bzip.Compress(make([]byte, 1<<20))
	if err != nil {
		t.Fatal(err)
	}
	packed := bytes.Repeat(stream, MaxInput>>20+1)
	for _, name := range []string{"/dev/zero", writeSparse(t, "zeros.bz2", packed, int64(len(packed)))} {
		var size *SizeError
		if _, err := ReadDocument(name); !errors.As(err, &size) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: got %v, want a size error that names the file", name, err)
		}
	}
}

func TestReadTail(t *testing.T) {
	for size, want := range map[int64]string{2: "ab", 5: "cde", 6 << 30: "\x00\x00\x00"} {
		if got, err := ReadTail(writeSparse(t, "log", []byte("abcde"), size), 3); string(got) != want || err != nil {
			t.Errorf("size %d: got %q, %v", size, got, err)
		}
	}
}
