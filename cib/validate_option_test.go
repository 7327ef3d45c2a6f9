package cib

import (
	"fmt"
	"strings"
	"testing"
)

// withOptionSets makes a CIB with one resource and a property set for each list of
// NAME=VALUE. The last set is the bootstrap set. The word "dated" adds a rule.
func withOptionSets(sets ...string) *Elem {
	section := New("crm_config")
	for i, words := range sets {
		set := New("cluster_property_set").With("id", fmt.Sprint("set", i))
		if i == len(sets)-1 {
			set = set.With("id", BootstrapSet)
		}
		for word := range strings.FieldsSeq(words) {
			if name, value, ok := strings.Cut(word, "="); ok {
				set = set.Append(New("nvpair").With("id", set.ID()+name).With("name", name).With("value", value))
			} else {
				set = set.Append(New("rule").With("id", "rule").With("score", "0").Append(
					New("date_expression").With("id", "date").With("operation", "lt").With("end", "2020-01-01")))
			}
		}
		section = section.Append(set)
	}
	resources := New("resources").Append(New("primitive").With("id", "web").With("class", "systemd").With("type", "nginx"))
	return Empty().Put(Empty().Child("configuration").Put(section).Put(resources))
}

func TestOptionWarnings(t *testing.T) {
	for want, root := range map[string]*Elem{
		"[]":                              withOptionSets("fencing-watchdog-timeout=60 stonith-timeout=1min fencing-timeout=60s"),
		"stonith-enabled=true is ignored": withOptionSets("fencing-enabled=false", "stonith-enabled=true"),
		"no fence device is configured":   withOptionSets("stonith-enabled=false fencing-enabled=true"),
		"depends on a rule":               withOptionSets("dated stonith-watchdog-timeout=60"),
	} {
		if got := fmt.Sprint(Validate(root)); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPropertyEvaluatesRulesAsWritten(t *testing.T) {
	root := withOptionSets("dated fencing-timeout=5", "stonith-timeout=9")
	for written, want := range map[string]string{"Tue Jan  1 00:00:00 2019": "5", "Fri Jan  1 00:00:00 2021": "9"} {
		if got := Property(root.With("cib-last-written", written), "stonith-timeout", ""); got != want {
			t.Errorf("written %s: got %q, want %q", written, got, want)
		}
	}
}

func TestEarlierSetEnablesACLs(t *testing.T) {
	if !Restricted(withOptionSets("enable-acl=true", "enable-acl=false"), Account{Name: "guest"}) {
		t.Error("ACLs do not apply")
	}
}

func TestTrustPowerStateAsParameter(t *testing.T) {
	for set, want := range map[string]bool{"instance_attributes": true, "meta_attributes": false} {
		device := New("primitive").With("id", "power").With("class", "stonith").With("type", "fence_virsh").Append(
			New(set).With("id", "set").Append(New("nvpair").With("id", "pair").With("name", "trust-power-state").With("value", "true")))
		root := Empty().Put(Empty().Child("configuration").Put(New("resources").Append(device)))
		if got := fmt.Sprint(Validate(root)); strings.Contains(got, "has no effect as a parameter") != want {
			t.Errorf("%s: got %s", set, got)
		}
	}
}
