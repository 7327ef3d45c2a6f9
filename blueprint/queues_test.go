package blueprint

import (
	"fmt"
	"strings"
	"testing"
)

func TestReplyQueues(t *testing.T) {
	for _, c := range []struct {
		name    string
		release Release
		text    string
		current QueueType // "" for a new cloud
		quorum  bool
		problem string
	}{
		{"new", Epoxy, Example, "", true, ""},
		{"new on Zed", Zed, Example, "", false, ""},
		{"new, active/passive", Epoxy, passive, "", false, ""},
		{"deployed with quorum queues", Epoxy, Example, QuorumQueues, true, ""},
		{"deployed earlier", Epoxy, Example, ClassicQueues, false, "are not replicated"},
		{"deployed earlier, warning silenced", Epoxy, Example + "reply_queues: classic\n", ClassicQueues, false, ""},
		{"switched", Epoxy, Example + "reply_queues: quorum\n", ClassicQueues, true, ""},
		{"unsupported", Zed, Example + "reply_queues: quorum\n", ClassicQueues, true, "error: reply_queues: quorum queues for replies require OpenStack 2024.1"},
	} {
		cloud, _ := Parse([]byte(c.text), "cloud.conf")
		cloud.Release = c.release
		cloud.ChooseReplyQueues(c.current != "", c.current)
		files := generateOver(cloud, Machine{RabbitMQ: 4, RabbitMQMinor: 3}, nil)
		if got := strings.Contains(files[novaConf], "rabbit_transient_quorum_queue = true"); got != c.quorum {
			t.Errorf("%s: quorum queues: %t", c.name, got)
		}
		if permitted := strings.Contains(files["/etc/rabbitmq/rabbitmq.conf"], "transient_nonexcl_queues = true"); permitted == c.quorum {
			t.Errorf("%s: classic queues permitted: %t", c.name, permitted)
		}
		problems := cloud.Review(Machine{}, c.current != "")
		if got := fmt.Sprint(problems); !strings.Contains(got, c.problem) || c.problem == "" && len(problems) > 0 {
			t.Errorf("%s: %s", c.name, got)
		}
	}
}

func TestQueueElections(t *testing.T) {
	cloud, _ := Parse([]byte(Example), "cloud.conf")
	cloud.Release = Epoxy
	for version, want := range map[int]bool{3: false, 4: true} {
		text := generateOver(cloud, Machine{RabbitMQ: version}, nil)["/etc/rabbitmq/rabbitmq.conf"]
		if strings.Contains(text, "poll_interval = 1000") != want || strings.Contains(text, "net_ticktime = 8\n") != want ||
			strings.Count(text, "net_ticktime") != 1 {
			t.Errorf("RabbitMQ %d:\n%s", version, text)
		}
	}
}
