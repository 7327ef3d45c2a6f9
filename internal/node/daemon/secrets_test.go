package daemon

import (
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// TestSecretsEverywhere sets secrets on one node, while another is away that comes back
// with an older value, one that was deleted meanwhile, and one that the first node lost.
func TestSecretsEverywhere(t *testing.T) {
	c := newTestCluster(t, 3)
	all := []*daemon{c.start(1), c.start(2), c.start(3)}
	all[0].member(t, 3)
	store := func(d *daemon) secret.Store { return secret.Store{Dir: strings.TrimSuffix(d.socket, "s") + "secrets"} }
	keep := func(list ...ops.Secret) {
		t.Helper()
		if err := client.New(all[0].socket, "test").Tell(t.Context(), ops.KeepSecrets{Secrets: list}); err != nil {
			t.Fatal(err)
		}
	}
	has := func(d *daemon, parameter, want string) {
		t.Helper()
		if x, err := store(d).Get("db", parameter); err != nil || string(x.Value) != want {
			t.Errorf("%s has %q for %s (%v), want %q", d.name, x.Value, parameter, err, want)
		}
	}
	resources := `<resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m"><nvpair id="m1" name="target-role" value="Stopped"/></meta_attributes>
		<instance_attributes id="i"><nvpair id="i1" name="lost" value="lrm://"/></instance_attributes></primitive></resources>`
	if _, err := client.New(all[0].socket, "test").Edit(t.Context(), []cib.Edit{{Op: cib.OpModify, Scope: "resources", Elem: mustParse(t, resources)}}, nil); err != nil {
		t.Fatal(err)
	}
	keep(ops.Secret{Resource: "db", Parameter: "passwd", Value: "old"}, ops.Secret{Resource: "db", Parameter: "gone", Value: "x"}, ops.Secret{Resource: "db", Parameter: "lost", Value: "y"})
	for _, d := range all {
		has(d, "passwd", "old") // it was answered, so it is there
	}
	all[2].stop()
	if err := <-all[2].ended; err != nil {
		t.Fatal(err)
	}
	all[0].member(t, 2)
	keep(ops.Secret{Resource: "db", Parameter: "passwd", Value: "new"}, ops.Secret{Resource: "db", Parameter: "gone", Gone: true}, ops.Secret{Resource: "db", Parameter: "lost", Gone: true})
	all[2] = c.start(3)
	all[2].member(t, 3)
	for _, d := range all {
		d.eventually(t, "the newest secrets", func(*client.Client) bool {
			x, err := store(d).Get("db", "passwd")
			y, errY := store(d).Get("db", "lost")
			return err == nil && string(x.Value) == "new" && errY == nil && string(y.Value) == "y"
		})
	}
	for _, d := range all[:2] {
		if x, err := store(d).Get("db", "gone"); err == nil {
			t.Errorf("%s got a secret back that nobody uses and that was deleted: %+v", d.name, x)
		}
	}
	for _, d := range all {
		d.stop()
		if err := <-d.ended; err != nil {
			t.Fatal(err)
		}
	}
}

func TestPrivate(t *testing.T) {
	for text, want := range map[string]bool{
		"totem {\n\tcrypto_cipher: aes256\n}": true, "totem {\n secauth: on\n}": true,
		"totem {\n crypto_cipher: none\n}": false, "totem {\n}": false, "# crypto_cipher: aes256": false,
	} {
		if cipher().MatchString(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}
