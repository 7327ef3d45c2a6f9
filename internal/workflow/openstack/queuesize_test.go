package openstack

import (
	"encoding/json"
	"fmt"
	"testing"
)

func TestPlanGrowth(t *testing.T) {
	var queues []brokerQueue
	if err := json.Unmarshal([]byte(`[{"name":"s","type":"stream","members":["a","b","c"]},
		{"name":"c","type":"classic","members":""}, {"name":"q","type":"quorum","members":["a","b","c"]},
		{"name":"r","type":"quorum","members":["a","b","d"]}]`), &queues); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		member string
		size   int
		want   string
	}{
		{"e", 3, "[]"},
		{"a", 5, "[]"},
		{"c", 5, "[[rabbitmq-queues grow c all]]"},
		{"e", 5, "[[rabbitmq-streams add_replica s e] [rabbitmq-queues grow e all]]"},
	} {
		if got := fmt.Sprint(planGrowth(queues, c.member, c.size)); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
