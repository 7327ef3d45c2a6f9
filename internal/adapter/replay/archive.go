package replay

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/ulikunitz/xz"

	"mainstay/internal/text/bounded"
)

// addArchive adds the files of a report of crm_report, crm report or sos. Nothing is extracted to
// disk. It returns false if the file is not a tar archive.
func (s *Source) addArchive(path string) (bool, error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer file.Close()
	plain, ok := tarStream(bufio.NewReader(file))
	if !ok {
		return false, nil
	}
	archive := tar.NewReader(plain)
	for {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return true, nil
		}
		if err != nil {
			return true, fmt.Errorf("%s: the archive is damaged: %w", path, err)
		}
		if h.Typeflag != tar.TypeReg || !wanted(h.Name) {
			continue
		}
		data, err := bounded.ReadAll(archive)
		if err != nil {
			return true, fmt.Errorf("%s: read %s: %w", path, h.Name, err)
		}
		s.add(File{Name: h.Name, Modified: h.ModTime, size: h.Size, data: data})
	}
}

// tarStream decompresses a file, and checks that a tar archive follows.
func tarStream(r *bufio.Reader) (io.Reader, bool) {
	magic, _ := r.Peek(6) // a shorter file matches nothing
	var plain io.Reader = r
	var err error
	switch {
	case bytes.HasPrefix(magic, []byte("\x1f\x8b")):
		plain, err = gzip.NewReader(r)
	case bytes.HasPrefix(magic, []byte("BZh")):
		plain = bzip2.NewReader(r)
	case bytes.HasPrefix(magic, []byte("\xfd7zXZ")):
		plain, err = xz.NewReader(r)
	}
	if err != nil {
		return nil, false
	}
	const magicAt = 257
	stream := bufio.NewReader(plain)
	header, err := stream.Peek(magicAt + len("ustar"))
	return stream, err == nil && string(header[magicAt:]) == "ustar"
}
