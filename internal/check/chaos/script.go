package chaos

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Script is a run in a form that people can read, edit and replay. tasks.txt describes the syntax.
type Script struct {
	Setup
	Rounds []Round
}

// Round is one task of the operator, with the faults that overlap it. It begins and ends with a
// healthy cluster.
type Round struct {
	Task  string
	Tags  Tags
	Steps []Step
}

// Step is a shell command, a fault or a directive.
type Step struct {
	On      string // a role, "all" or "members"
	Tags    Tags
	Command string
}

// Directives are the steps that the test itself performs.
const (
	Settle       = "!settle"        // wait until the cluster is idle
	Remedies     = "!remedies"      // run commands that Mainstay has suggested
	AwaitService = "!await-service" // clients must be served, although the faults last
	CheckStatus  = "!check-status"  // the status must match the nodes
)

func (s Step) isDirective() bool {
	return slices.Contains([]string{Settle, Remedies, AwaitService, CheckStatus}, s.Command)
}

// IsCommand reports whether the step is a shell command.
func (s Step) IsCommand() bool { return !strings.HasPrefix(s.Command, "!") }

// String returns the step as a line of a script.
func (s Step) String() string {
	return strings.Join(append([]string{s.On}, s.Tags...), " ") + ": " + s.Command
}

// Tags are words of the form NAME or NAME=VALUE.
type Tags []string

func tagName(tag string) string {
	name, _, _ := strings.Cut(tag, "=")
	return name
}

// Has reports whether a tag is present.
func (t Tags) Has(name string) bool {
	return slices.ContainsFunc(t, func(tag string) bool { return tagName(tag) == name })
}

// Get returns the value of a tag, or "".
func (t Tags) Get(name string) string {
	for _, tag := range t {
		if value, ok := strings.CutPrefix(tag, name+"="); ok {
			return value
		}
	}
	return ""
}

// List returns the comma-separated values of a tag.
func (t Tags) List(name string) []string {
	return strings.FieldsFunc(t.Get(name), func(r rune) bool { return r == ',' })
}

// Duration returns the value of a tag, or 0 if it is absent.
func (t Tags) Duration(name string) time.Duration {
	d, _ := time.ParseDuration(t.Get(name)) // parseStep has checked it
	return d
}

func (t Tags) with(tags ...string) Tags { return slices.Concat(t, tags) }

func (t Tags) without(names ...string) Tags {
	return slices.DeleteFunc(slices.Clone(t), func(tag string) bool { return slices.Contains(names, tagName(tag)) })
}

// String returns the text that Parse reads.
func (s Script) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "setup %s\n", s.Setup)
	for _, r := range s.Rounds {
		fmt.Fprintf(&b, "\nround %s\n", strings.Join(append([]string{r.Task}, r.Tags...), " "))
		for _, step := range r.Steps {
			fmt.Fprintln(&b, step)
		}
	}
	return b.String()
}

// Parse reads what Script.String writes.
func Parse(text string) (Script, error) {
	var s Script
	for i, line := range strings.Split(text, "\n") {
		if err := s.parseLine(line); err != nil {
			return s, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	return s, nil
}

func (s *Script) parseLine(line string) error {
	words := strings.Fields(line)
	switch {
	case len(words) == 0 || strings.HasPrefix(line, "#"):
		return nil
	case words[0] == "setup" && len(words) == 2:
		return s.parseSetup(words[1])
	case words[0] == "round" && len(words) > 1:
		s.Rounds = append(s.Rounds, Round{Task: words[1], Tags: words[2:]})
		return nil
	case len(s.Rounds) == 0:
		return errors.New(`expected "setup CLUSTER/WORKLOAD" or "round NAME"`)
	}
	round := &s.Rounds[len(s.Rounds)-1]
	if strings.HasPrefix(line, " ") && len(round.Steps) > 0 {
		round.Steps[len(round.Steps)-1].Command += " " + strings.TrimSpace(line)
		return nil
	}
	step, err := parseStep(line)
	round.Steps = append(round.Steps, step)
	return err
}

func (s *Script) parseSetup(name string) error {
	for _, c := range listClusters() {
		for _, w := range listWorkloads() {
			if s.Setup = (Setup{c, w}); s.Setup.String() == name {
				return nil
			}
		}
	}
	return fmt.Errorf("unknown setup %q", name)
}

func parseStep(line string) (Step, error) {
	head, command, found := strings.Cut(line, ": ")
	words := strings.Fields(head)
	if !found || len(words) == 0 {
		return Step{}, errors.New(`expected "ROLE [TAG...]: COMMAND"`)
	}
	s := Step{On: words[0], Tags: words[1:], Command: command}
	if !slices.Contains(append(listRoles(), "node", "peer", "all", "members", "or"), s.On) {
		return s, fmt.Errorf("unknown role %q", s.On)
	}
	if _, isFault := s.FindFault(); !isFault && !s.IsCommand() && !s.isDirective() {
		return s, fmt.Errorf("unknown fault or directive %q", command)
	}
	for _, tag := range s.Tags {
		switch name := tagName(tag); name {
		case "after", "for", "limit", "interrupt":
			if s.Tags.Duration(name) <= 0 {
				return s, fmt.Errorf("%s: expected a positive duration", tag)
			}
		case "needs", "finally", "fences", "starts", "overrides", "remedy", "may-fail",
			"touches", "runs", "stopped", "empty", "serves", "stores":
		default:
			return s, fmt.Errorf("unknown tag %q", tag)
		}
	}
	return s, nil
}
