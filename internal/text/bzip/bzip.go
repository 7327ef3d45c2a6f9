// Package bzip reads and writes the bzip2 format, in which Pacemaker stores scheduler inputs.
package bzip

import (
	"bytes"
	"fmt"
	"io"

	"github.com/dsnet/compress/bzip2"
)

// Compress returns text in compressed form.
func Compress(text []byte) ([]byte, error) {
	var out bytes.Buffer
	w, err := bzip2.NewWriter(&out, nil)
	if err == nil {
		_, err = w.Write(text)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		return nil, fmt.Errorf("compress with bzip2: %w", err)
	}
	return out.Bytes(), nil
}

// NewReader returns a reader that decompresses its input.
func NewReader(from io.Reader) (io.Reader, error) {
	r, err := bzip2.NewReader(from, nil)
	if err != nil {
		return nil, fmt.Errorf("decompress with bzip2: %w", err)
	}
	return r, nil
}
