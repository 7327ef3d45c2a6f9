package openstack

import (
	"os"
	"slices"
	"testing"
	"time"
)

// RabbitMQ lists a member as running for some seconds after it has lost power.
func TestRemovalWaitsForRabbitMQ(t *testing.T) {
	const rabbitmqctl = `#!/bin/sh
[ -e "$0.asked" ] || dead=', "b"'
: >"$0.asked"
echo '{"disk_nodes": ["a", "b"], "running_nodes": ["a"'"$dead"']}'
`
	for timeout, want := range map[time.Duration][]string{time.Minute: {"a"}, 0: {"a", "b"}} {
		dir := t.TempDir()
		if err := os.WriteFile(dir+"/rabbitmqctl", []byte(rabbitmqctl), 0o700); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", dir)
		if got, err := awaitBrokerDepartures(t.Context(), []string{"a"}, timeout); err != nil || !slices.Equal(got.Running, want) {
			t.Errorf("with a timeout of %v: running %v, error %v", timeout, got.Running, err)
		}
	}
}

func TestOnlyFailedConnectionsAreRepeated(t *testing.T) {
	const failOnce = `[ -e "$0" ] || { : >"$0"; echo "Error: $1" >&2; exit 69; }`
	for text, repeated := range map[string]bool{
		"unable to perform an operation on node 'rabbit@a'.": true,
		"{:failed_to_remove_node, :rabbit@a}":                false,
	} {
		err := runBrokerTool(t.Context(), nil, "sh", "-c", failOnce, t.TempDir()+"/tried", text)
		if (err == nil) != repeated {
			t.Errorf("%s: %v", text, err)
		}
	}
}
