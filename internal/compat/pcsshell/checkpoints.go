package pcsshell

import (
	"errors"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/ops"
	"mainstay/shell/pcs"
)

var _ pcs.Checkpoints = (*shell)(nil)

// ListCheckpoints implements pcs.Checkpoints.
func (s *shell) ListCheckpoints() ([]ops.ConfigVersion, error) {
	all, err := s.ListVersions(s.ctx)
	for i := range all {
		all[i].Time = all[i].Time.Local()
	}
	return all, err
}

// ReadCheckpoint implements pcs.Checkpoints.
func (s *shell) ReadCheckpoint(number string) (*cib.Elem, error) {
	v, err := s.ReadVersion(s.ctx, number)
	if err != nil {
		return nil, errors.New(face.Describe(err))
	}
	return v.Config, nil
}

// CompareText implements pcs.Checkpoints, with the matching algorithm that pcs uses.
func (s *shell) CompareText(from, to string) []string {
	a, b := strings.Split(strings.TrimSuffix(from, "\n"), "\n"), strings.Split(strings.TrimSuffix(to, "\n"), "\n")
	var out []string
	add := func(prefix string, lines []string) {
		for _, line := range lines {
			out = append(out, prefix+line)
		}
	}
	for _, op := range difflib.NewMatcher(a, b).GetOpCodes() {
		if op.Tag == 'e' {
			add("  ", a[op.I1:op.I2])
			continue
		}
		add("- ", a[op.I1:op.I2])
		add("+ ", b[op.J1:op.J2])
	}
	return out
}
