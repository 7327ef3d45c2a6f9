package blueprint

import (
	"fmt"
	"strings"
	"testing"
)

func TestBackupKeys(t *testing.T) {
	const both = "backup_recipients: age1a, age1b\nbackup_directory: /b/\n"
	for text, want := range map[string]string{
		both: "{[age1a age1b] /b 24h0m0s 14} []",
		both + "backup_interval: off\nbackup_keep: 3\n": "/b 0s 3} []",
		both + "backup_keep: 0\n":                       "invalid number of archives",
		"backup_directory: /b\n":                        "requires the key backup_recipients",
		"backup_interval: 6h\n":                         "requires the key backup_directory",
		"backup_recipients: AGE-SECRET-KEY-1\n":         "expected public keys",
	} {
		c, problems := Parse([]byte(Example+text), "cloud.conf")
		got := fmt.Sprint(c.Backup, problems)
		if !strings.Contains(got, want) || strings.Contains(fmt.Sprint(problems), "SECRET") {
			t.Errorf("%sgot %s, want %s", text, got, want)
		}
	}
}
