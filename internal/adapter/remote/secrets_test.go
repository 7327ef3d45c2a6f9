package remote

import (
	"testing"

	"mainstay/internal/adapter/secret"
)

func TestSecretsFollowTheConfiguration(t *testing.T) {
	f := secretFeed{resources: map[string]bool{}}
	f.current.MayRun = func(resource, _ string) bool { return resource == "allowed" || resource == "unprobed" }
	f.note("allowed", false)
	f.note("banned", false)
	f.note("started", true)
	f.note("started", false)
	for resource, want := range map[string]bool{"allowed": true, "unprobed": false, "banned": false, "started": true} {
		if got := f.permits(secret.Secret{Resource: resource}, "far"); got != want {
			t.Errorf("the secret of %s is sent: %v, want %v", resource, got, want)
		}
	}
}
