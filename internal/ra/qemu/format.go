package qemu

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// imageFormat determines the format of an image without letting qemu-img probe it. A guest can
// write any header to its raw disk, and qemu-img would read the host files that the header names.
func imageFormat(image string) (string, error) {
	if format, err := novaFormat(image); format != "" || err != nil {
		return format, err
	}
	switch extension := filepath.Ext(image); extension {
	case ".qcow2", ".raw", ".qed", ".vdi", ".vhdx", ".vmdk":
		return extension[1:], nil
	case ".vhd":
		return "vpc", nil
	}
	return selfContainedFormat(image)
}

// novaFormat returns the format that Nova recorded before the guest first ran, or "".
func novaFormat(image string) (string, error) {
	file := filepath.Join(filepath.Dir(image), "disk.info")
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	var formats map[string]string
	if err == nil {
		err = json.Unmarshal(text, &formats)
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	for path, format := range formats {
		if filepath.Base(path) == filepath.Base(image) { // Nova may see the directory under another path
			return format, nil
		}
	}
	return "", nil
}

// selfContainedFormat distinguishes raw from qcow2, and refuses a header that refers to other files.
func selfContainedFormat(image string) (string, error) {
	const backingFileAt, featuresAt, externalDataFile = 8, 72, 1 << 2 // from the qcow2 specification
	f, err := os.Open(image)
	if err != nil {
		return "", err
	}
	defer f.Close()
	var header [featuresAt + 8]byte
	if _, err := io.ReadFull(f, header[:]); err != nil {
		return "", fmt.Errorf("read the image header: %w", err)
	}
	switch field := binary.BigEndian.Uint64; {
	case string(header[:4]) != "QFI\xfb":
		return "raw", nil
	case field(header[backingFileAt:]) != 0, field(header[featuresAt:])&externalDataFile != 0:
		return "", errors.New("the qcow2 header refers to other files")
	}
	return "qcow2", nil
}
