package face

import (
	"bytes"
	"io"
	"os"
	"strings"

	"mainstay/internal/text/bzip"
)

// compressedName tells whether a document of this name is kept compressed, as the
// scheduler's inputs that Pacemaker's tools read (crm_simulate(8), $CIB_file).
func compressedName(name string) bool { return strings.HasSuffix(name, ".bz2") }

// readFile is the content of a file, as it was before it was compressed.
func readFile(name string) ([]byte, error) {
	text, err := os.ReadFile(name)
	if err != nil || !compressedName(name) {
		return text, err
	}
	r, err := bzip.NewReader(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}
