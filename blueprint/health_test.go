package blueprint

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestEveryComponentIsChecked(t *testing.T) {
	all := map[string]HealthCheck{}
	for _, h := range HealthChecks() {
		if _, twice := all[h.Name]; twice {
			t.Errorf("two checks are called %s", h.Name)
		}
		all[h.Name] = h
	}
	texts := descriptions()
	texts["computes"] = Example + "network: ovn\ncomputes {\n  compute1: 10.0.0.21 10.9.0.21\n}\n"
	for name, text := range texts {
		c, problems := Parse([]byte(text), name)
		if len(problems) > 0 {
			t.Fatalf("%s: %v", name, problems)
		}
		resources := c.Cluster(false)
		exists := func(id string) bool { return strings.Contains(resources, "primitive "+id+" ") }
		for _, component := range c.Components() {
			if len(component.Checks) == 0 {
				t.Errorf("%s: %s has no health check", name, component.Name)
			}
			for _, h := range component.Checks {
				if !reflect.DeepEqual(h, all[h.Name]) {
					t.Errorf("%s: the nodes do not perform %+v", name, h)
				}
				if len(h.Resources) > 0 && !slices.ContainsFunc(h.Resources, exists) {
					t.Errorf("%s: no resource runs %s", name, h.Name)
				}
			}
		}
	}
}

func TestQueuesTolerateWhatControllersDo(t *testing.T) {
	for controllers, want := range map[int]int{1: 3, 3: 3, 4: 3, 5: 5, 6: 5, 7: 7} {
		c := &Cloud{Nodes: make([]Node, controllers)}
		if got := c.QueueReplicas(); got != want || (len(c.queueSizeSettings()) > 0) != (want > 3) {
			t.Errorf("%d controllers: %d replicas and %v, want %d", controllers, got, c.queueSizeSettings(), want)
		}
	}
}

func TestOwnStartArgumentsKeepQueueSize(t *testing.T) {
	const chosen = "'-rabbit quorum_cluster_size 3'"
	c := &Cloud{Nodes: make([]Node, 5)}
	for own, want := range map[string]string{"'-a b'": `"-rabbit quorum_cluster_size 5"" "'-a b'`, chosen: chosen} {
		if got := c.keepQueueSize(Custom{Key: "RABBITMQ_SERVER_START_ARGS", Value: own}).Value; got != want {
			t.Errorf("%s becomes %s, want %s", own, got, want)
		}
	}
}
