package playground

import (
	"testing"
	"time"

	"mainstay/conf"
)

func TestPairHasTwoNodeSettings(t *testing.T) {
	for _, o := range []Options{{Nodes: 1}, {Nodes: 2}, {Nodes: 2, Engine: engineCorosync}, {Nodes: 3}} {
		text, err := fill("cluster.conf", clusterConf, factsOf(o))
		if err != nil {
			t.Fatal(err)
		}
		c, problems := conf.Parse([]byte(text), "cluster.conf")
		if conf.Failed(problems) || c.Quorum.TwoNode != (o.Nodes == 2) || c.Quorum.PairFenceDelay != 10*time.Second {
			t.Errorf("%d nodes: %v\n%s", o.Nodes, problems, text)
		}
	}
}
