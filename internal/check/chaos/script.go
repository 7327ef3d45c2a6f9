package chaos

import (
	"cmp"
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

func listDirectives() []string { return []string{Settle, Remedies, AwaitService, CheckStatus} }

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
func Parse(text string) (Script, error) { return parseLines(text, rejectChoices) }

// parseTasks reads tasks.txt, whose rounds leave choices to the seed.
func parseTasks() (Script, error) { return parseLines(tasksText, func(Round) error { return nil }) }

func parseLines(text string, check func(Round) error) (Script, error) {
	var s Script
	for i, line := range strings.Split(strings.TrimPrefix(text, "\ufeff"), "\n") {
		err := s.parseLine(strings.TrimRight(line, " \t\r"))
		if err == nil && len(s.Rounds) > 0 {
			err = check(s.Rounds[len(s.Rounds)-1])
		}
		if err != nil {
			return s, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	return s, nil
}

// rejectChoices keeps a replay from passing with steps that run on no node.
func rejectChoices(r Round) error {
	switch {
	case len(r.Tags.List("node")) > 1:
		return fmt.Errorf("node=%s: keep only one role", r.Tags.Get("node"))
	case slices.ContainsFunc(r.Steps, func(s Step) bool { return s.On == "or" }):
		return errors.New(`"or" is valid only in tasks.txt: keep only one form of the step`)
	}
	return nil
}

func checkChoice(kind, name string, valid ...string) error {
	if slices.Contains(valid, name) {
		return nil
	}
	return fmt.Errorf("unknown %s %q; use one of: %s", kind, name, strings.Join(valid, " "))
}

func checkRoundTags(tags Tags) (err error) {
	valid := []string{"node", "needs", "available", "reverts", "unmanages", "slip"}
	for _, tag := range tags {
		err = cmp.Or(err, checkChoice("tag", tagName(tag), valid...))
	}
	for _, role := range tags.List("node") {
		err = cmp.Or(err, checkChoice("role", role, listRoles()...))
	}
	return err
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
		return checkRoundTags(words[2:])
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
	return fmt.Errorf("unknown setup %q; docs/testing.md lists the clusters and workloads", name)
}

func parseStep(line string) (Step, error) {
	head, command, found := strings.Cut(line, ": ")
	words := strings.Fields(head)
	if !found || len(words) == 0 {
		return Step{}, errors.New(`expected "ROLE [TAG...]: COMMAND"`)
	}
	s := Step{On: words[0], Tags: words[1:], Command: command}
	err := checkChoice("role", s.On, append(listRoles(), "node", "peer", "all", "members", "or")...)
	if _, isFault := s.FindFault(); !isFault && !s.IsCommand() {
		valid := listDirectives()
		for _, f := range listFaults() {
			valid = append(valid, "!"+f.Name)
		}
		err = cmp.Or(err, checkChoice("fault or directive", command, valid...))
	}
	return s, cmp.Or(err, checkStepTags(s.Tags))
}

func checkStepTags(tags Tags) error {
	durations := []string{"after", "for", "limit", "interrupt"}
	valid := append([]string{"needs", "finally", "fences", "starts", "overrides", "remedy", "may-fail",
		"touches", "runs", "stopped", "empty", "serves", "stores"}, durations...)
	for _, tag := range tags {
		name := tagName(tag)
		if slices.Contains(durations, name) && tags.Duration(name) <= 0 {
			return fmt.Errorf("%s: expected a positive duration", tag)
		}
		if err := checkChoice("tag", name, valid...); err != nil {
			return err
		}
	}
	return nil
}
