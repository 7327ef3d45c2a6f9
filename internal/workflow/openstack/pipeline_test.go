package openstack

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"mainstay/blueprint"
)

func TestPipeline(t *testing.T) {
	steps := []blueprint.Step{{Title: "database"}, {Title: "grants", Early: true}, {Title: "broker"},
		{Title: "migrate a", Early: true}, {Title: "a"}, {Title: "migrate b", Early: true}, {Title: "b"}}
	for failing, want := range map[string][]string{
		"":          {"database", "grants", "migrate a", "migrate b", "broker", "a", "b"},
		"database":  {"database"},
		"migrate a": {"database", "grants", "migrate a", "broker"},
		"migrate b": {"database", "grants", "migrate a", "migrate b", "broker", "a"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var ran []string
			run := func(step blueprint.Step) error {
				if !step.Early {
					synctest.Wait() // the background worker gets as far as it can
				}
				if ran = append(ran, step.Title); step.Title == failing {
					return errors.New(failing)
				}
				return nil
			}
			err := runPipelined(steps, run, run, func(string) {})
			if !slices.Equal(ran, want) || (err == nil) != (failing == "") {
				t.Errorf("with %q failing: ran %q, error %v", failing, ran, err)
			}
		})
	}
}
