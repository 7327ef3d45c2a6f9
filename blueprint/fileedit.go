package blueprint

import (
	"errors"
	"fmt"
	"strings"
)

// generated is the first line of a file that apply replaces as a whole.
const generated = "# Written by \"mainstay openstack apply\".\n"

// CheckChange fails if changing the file from its current text would make stored data unreadable.
func (f File) CheckChange(have string) error {
	if f.guard == nil {
		return nil
	}
	return f.guard(have)
}

// protect refuses to change keys on which stored data depend, unless they are empty or still have
// the package's placeholder.
func protect(f File, section string, keys []string, placeholder, consequence, remedy string) File {
	f.guard = func(have string) error {
		before, after := readINI(have), readINI(f.Text(have))
		for _, key := range keys {
			current, _ := before.get(section, key)
			if next, _ := after.get(section, key); current != "" && current != placeholder && current != next {
				return fmt.Errorf("%s would change, and %s\n  remedy: %s", key, consequence, remedy)
			}
		}
		return nil
	}
	return f
}

// keepForeign refuses to replace a file that apply did not write.
func keepForeign(f File) File {
	f.guard = func(have string) error {
		if strings.TrimSpace(have) != "" && !strings.HasPrefix(have, generated) {
			return errors.New("the file was not generated, and would be replaced\n  remedy: move it away if nothing else needs it")
		}
		return nil
	}
	return f
}

// readOnlyBy notes that the service's other agents need no restart when the files change.
func (c *Cloud) readOnlyBy(files []File, agents ...string) []File {
	for i := range c.readBy(files, agents...) {
		files[i].allReaders = true
	}
	return files
}

// amend adds an edit that depends on the file's other settings.
func amend(f File, edit func(*ini)) File {
	first := f.change
	f.change = func(have string) string {
		parsed := readINI(first(have))
		edit(parsed)
		return parsed.String()
	}
	return f
}

// initialFile is written once, and belongs to the operator from then on.
func initialFile(path, owner string, mode uint32, text string) File {
	return File{Path: path, Owner: owner, Mode: mode, change: func(have string) string {
		if strings.TrimSpace(have) == "" {
			return text
		}
		return have
	}}
}

// unitFile is a systemd unit or drop-in.
func unitFile(name, text string) File {
	f := whole(UnitOverrides+name, "root:root", 0o644, generated+text)
	f.Then = reloadUnits()
	return f
}
