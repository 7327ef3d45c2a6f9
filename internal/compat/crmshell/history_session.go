package crmshell

import (
	"cmp"
	"context"
	"io"
	"os"
	"regexp"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/text/bounded"
	"mainstay/shell/crm"
)

func errForeignHistory() error {
	return unsupported("the history level reads only the live cluster", "open a report with crmsh itself: crm -H REPORT history")
}

func (s *Shell) historyLevel() *historyLevel {
	return &historyLevel{of: s.Client(), zone: s.Now().Location(), show: s.Printf, historyFilter: s.past,
		formatStatus: func(ctx context.Context, root *cib.Elem) (string, error) {
			var text strings.Builder
			err := s.simulate(ctx, root, &text)
			return text.String(), err
		}}
}

// history carries out a command of the history level. Commands that crmsh lacks are passed
// to "mainstay history".
func (s *Shell) history(ctx context.Context, words []string) error {
	if len(words) == 0 {
		return s.Execute(ctx, []string{"history"})
	}
	if _, known := historyCommands[words[0]]; !known {
		return s.Execute(ctx, append([]string{"history"}, words...))
	}
	args, err := matchHistory(words)
	if err != nil {
		return err
	}
	switch words[0] {
	case "limit", "timeframe":
		return s.limitHistory(args["VALUE"])
	case "exclude":
		return s.excludeFromHistory(args.Get("PATTERN"))
	case "refresh": // every command reads the current history
		return nil
	case "detail", "setnodes":
		s.warnf("%s has no effect in Mainstay", words[0])
		return nil
	case "session":
		return unsupported("history sessions", "keep a period with \"report -f FROM -t TO\"")
	case "source":
		if cmp.Or(args.Get("SOURCE"), "live") != "live" {
			return errForeignHistory()
		}
		s.Printf("Current source: live\n")
		return nil
	}
	if words[0] == "graph" || args.Has("save") || args.Has("showdot") || args.Has("scores") || args.Has("utilization") {
		return s.useInput(ctx, words[0], args)
	}
	_, err = s.historyLevel().run(ctx, words)
	return err
}

func (s *Shell) limitHistory(words []string) (err error) {
	var limits [2]time.Time
	for i, word := range words {
		if limits[i], err = parseMoment(word, s.Now()); err != nil {
			return err
		}
	}
	if s.past.from, s.past.to = limits[0], limits[1]; len(words) == 2 && limits[1].Before(limits[0]) {
		s.past.from, s.past.to = limits[1], limits[0]
	}
	return nil
}

func (s *Shell) excludeFromHistory(pattern string) error {
	switch pattern {
	case "":
		for _, r := range s.past.excluded {
			s.Printf("%s\n", r)
		}
	case "clear":
		s.past.excluded = nil
	default:
		r, err := regexp.Compile(pattern)
		if err != nil {
			return face.Failf(face.Usage, "exclude: %v", err)
		}
		s.past.excluded = append(s.past.excluded, r)
	}
	return nil
}

// useInput draws, saves or replays the scheduler input of a transition.
func (s *Shell) useInput(ctx context.Context, command string, args crm.Arguments) error {
	past, which := s.historyLevel(), cmp.Or(args.Get("TRANSITION"), "0")
	if err := past.load(ctx); err != nil {
		return err
	}
	root, err := past.document(ctx, which)
	switch {
	case err != nil:
		return err
	case command == "graph":
		return s.drawGraph(ctx, root, args)
	case args.Has("save"):
		t, err := past.find(ctx, which)
		if err != nil {
			return err
		}
		return s.writeShadow(cmp.Or(args.Get("NAME"), inputName(t)), root)
	case args.Has("showdot"):
		return s.printTransitionGraph(ctx, root)
	}
	return s.simulate(ctx, root, s.Stdout, simulateOptions("--run", args)...)
}

func (s *Shell) printTransitionGraph(ctx context.Context, root *cib.Elem) error {
	file, err := s.WriteTempFile("")
	if err != nil {
		return err
	}
	defer os.Remove(file)
	if err := s.simulate(ctx, root, io.Discard, "--run", "--save-dotfile="+file); err != nil {
		return err
	}
	text, err := bounded.ReadFile(file)
	s.Printf("%s", text)
	return err
}
