package face

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPacemakersCIBIsNotEdited(t *testing.T) {
	theirs, other := t.TempDir(), t.TempDir()
	if err := os.Symlink(theirs, filepath.Join(other, "link")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(theirs)
	for name, want := range map[string]Code{
		theirs + "/cib.xml":     CantCreate,
		"cib.xml":               CantCreate,
		other + "/link/cib.xml": CantCreate,
		theirs + "/shadow.test": OK,
		other + "/cib.xml":      OK,
	} {
		if got := CodeOf(refusePacemakerCIB(name, theirs)); got != want {
			t.Errorf("%s: exit code %d, want %d", name, got, want)
		}
	}
}
