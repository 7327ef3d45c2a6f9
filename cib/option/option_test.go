package option

import (
	"testing"
	"time"
)

func TestRegistry(t *testing.T) {
	seen := map[string]bool{} // keys do not carry their scope, so the two must not share a name
	for _, scope := range []Scope{Cluster, Resource} {
		for spec := range scope.All() {
			if _, err := spec.Normalize(spec.Default); err != nil && spec.Default != "" {
				t.Errorf("default of %s: %v", spec.Name, err)
			}
			for _, name := range spec.Names() {
				if found, ok := scope.Find(name); !ok || found.Name != spec.Name || seen[name] {
					t.Errorf("%s does not identify %s", name, spec.Name)
				}
				seen[name] = true
			}
		}
	}
}

func TestKeys(t *testing.T) {
	type values = map[string]string
	for name, c := range map[string]struct{ got, want any }{
		"default":           {FencingEnabled.Get(nil), true},
		"alias":             {FencingEnabled.Get(values{"stonith-enabled": "No"}), false},
		"current name wins": {FencingEnabled.Get(values{"stonith-enabled": "false", "fencing-enabled": "true"}), true},
		"invalid value":     {FencingEnabled.Get(values{"fencing-enabled": "maybe"}), true},
		"former name":       {PromotedMax.Get(values{"master-max": "2"}), 2},
		"negative count":    {CloneMax.GetOr(values{"clone-max": "-1"}, 3), 3},
		"synonym":           {FencingAction.Get(values{"stonith-action": "PowerOff"}), "off"},
		"fractional score":  {Priority.Get(values{"priority": "2.0"}), 2},
		"explicit default":  {ResourceStickiness.GetOr(values{"resource-stickiness": "default"}, 1), 1},
		"negative duration": {DCDeadtime.Get(values{"dc-deadtime": "-1"}), 20 * time.Second},
		"signed duration":   {FencingWatchdogTimeout.GetSigned(values{"stonith-watchdog-timeout": "-1"}), -time.Second},
		"unregistered":      {Text("rack").Get(values{"rack": "a"}), "a"},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}
