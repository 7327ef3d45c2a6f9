package backup

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/replica"
)

// packedFile is a file of a supplement: a list of files that only one node gets besides an archive.
type packedFile struct {
	File
	Contents []byte `json:"contents"`
}

// CollectSupplement reads those of the files and directories that exist, apart from some files.
func CollectSupplement(l Layout, paths, except []string) (supplement []byte, err error) {
	c := &collector{Source: Source{Layout: l}, archive: new(Archive), names: map[string]bool{}}
	for _, path := range except {
		c.names[c.nameOf(path)] = true
	}
	for _, path := range paths {
		c.addTree(path)
	}
	if err := errors.Join(c.errs...); err != nil {
		return nil, err
	}
	var files []packedFile
	for _, f := range c.archive.Files {
		f.SHA256 = digest(f.Data)
		files = append(files, packedFile{f, f.Data})
	}
	return json.Marshal(files)
}

// WithSupplement returns a copy of the archive that also has the files of a supplement.
func (a *Archive) WithSupplement(supplement []byte) (*Archive, error) {
	var files []packedFile
	if err := json.Unmarshal(supplement, &files); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	out := *a
	out.Files = slices.Clone(a.Files)
	for _, f := range files {
		if f.Data = f.Contents; a.File(f.Name) == nil {
			out.Files = append(out.Files, f.File)
		}
	}
	if err := out.checkManifest(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return &out, nil
}

// SetCIB replaces the CIB of a decoded archive.
func (a *Archive) SetCIB(root *cib.Elem) { a.File(cibName).Data = replica.EncodeFile(root) }
