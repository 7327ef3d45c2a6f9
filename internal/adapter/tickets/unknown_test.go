package tickets

import (
	"maps"
	"path/filepath"
	"testing"
	"time"

	"mainstay/internal/api/client"
)

func TestUnreachableClusterGivesNoVerdict(t *testing.T) {
	c := &Cluster{Client: client.New(filepath.Join(t.TempDir(), "absent"), "test")}
	if len((&release{client: c.Client, ticket: "db", now: time.Now}).findBlockers(t.Context())) == 0 {
		t.Error("the resources count as stopped")
	}
	if _, err := (&Site{Cluster: c}).taken(t.Context()); err == nil {
		t.Error("the cluster counts as having no booth-site resource")
	}
}

func TestParseList(t *testing.T) {
	got, err := parseList("ticket: a, leader: NONE [manual mode]\nticket: b, leader: 192.0.2.1, expires: INF\n\nWARNING: granted twice\n")
	if want := (map[string]Line{"a": {State: "NONE"}, "b": {Owner: "192.0.2.1", Until: "INF"}}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	if got, err := parseList("ticket: a, lea"); err == nil {
		t.Errorf("a truncated list is read as %v", got)
	}
}
