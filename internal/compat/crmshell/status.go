package crmshell

import (
	"context"
	"strings"

	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// statusWords maps the words of "status" to options of crm_mon.
var statusWords = map[string]string{"bynode": "-n", "inactive": "-r", "ops": "-o", "timing": "-t", "failcounts": "-f", "verbose": "-V",
	"quiet": "-Q", "html": "--output-as=html", "xml": "--output-as=xml", "simple": "-s", "tickets": "-c", "noheaders": "-D",
	"detail": "-R", "brief": "-b", "full": "-n -r -o -f -t -c -A"}

// showStatus runs crm_mon. Its own options, and their values, are passed on.
func (s *Shell) showStatus(ctx context.Context, args crm.Arguments) error {
	argv, words := []string{"crm_mon", "-1"}, args["OPTION"]
	if len(words) == 0 {
		words = []string{"inactive"}
	}
	for i, w := range words {
		switch {
		case statusWords[w] != "":
			argv = append(argv, strings.Fields(statusWords[w])...)
		case strings.HasPrefix(w, "-") || i > 0 && strings.HasPrefix(words[i-1], "-"):
			argv = append(argv, w)
		default:
			return face.Failf(face.Usage, "status: unexpected argument %q\n  remedy: use %s", w, strings.Join(s.fitting(ctx, "OPTION"), ", "))
		}
	}
	return s.runTool(ctx, argv...)
}

func (s *Shell) verify(ctx context.Context, args crm.Arguments) error {
	if err := s.runTool(ctx, "crm_verify", "-L", "-VV"); err != nil || !args.Has("scores") {
		return err
	}
	return s.runTool(ctx, "crm_simulate", "-sL")
}
