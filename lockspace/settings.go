package lockspace

import "strings"

// FenceHelper returns the program that dlm_controld runs to fence any node under a dlm.conf, or ""
// if the file defines fence devices of its own.
func FenceHelper(dlmConf string) string {
	for line := range strings.Lines(dlmConf) {
		switch f := strings.Fields(line); {
		case len(f) < 2:
		case strings.HasPrefix(line, "fence_all"):
			return f[1]
		case strings.HasPrefix(line, "device"):
			return ""
		}
	}
	return "dlm_stonith"
}

// IsFencingEnabled reads the output of "dlm_tool dump_config".
func IsFencingEnabled(config string) (enabled, known bool) {
	for word := range strings.FieldsSeq(config) {
		if value, ok := strings.CutPrefix(word, "enable_fencing="); ok {
			return value != "0", true
		}
	}
	return false, false
}
