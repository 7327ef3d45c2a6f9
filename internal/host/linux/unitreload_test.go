package linux

import (
	"errors"
	"path/filepath"
	"testing"
)

func TestShareReload(t *testing.T) {
	path, reloads := filepath.Join(t.TempDir(), reloadRecord), 0
	request := func(needed int64, result error, want int) {
		t.Helper()
		if err := shareReload(path, needed, func() error { reloads++; return result }); !errors.Is(err, result) || reloads != want {
			t.Errorf("%d reloads and error %v, want %d and %v", reloads, err, want, result)
		}
	}
	waiting := monotonicNanoseconds() - 1
	request(waiting, errors.New("timeout"), 1)
	request(waiting, nil, 2) // a failed reload serves nobody
	request(waiting, nil, 2)
	request(monotonicNanoseconds(), nil, 3)
}
