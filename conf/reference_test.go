package conf_test

import (
	"testing"

	"mainstay/conf"
)

// The reference reads its defaults from a sample configuration, whose own values must not show.
func TestReferenceDefaults(t *testing.T) {
	keys := map[string]conf.Key{}
	for _, k := range conf.Reference() {
		keys[k.Section+"."+k.Name] = k
	}
	for name, want := range map[string]string{
		"quorum.device.model":    "",
		"quorum.device.net.host": "",
		"quorum.device.net.port": "5403",
		"totem.secauth":          "yes",
	} {
		if k, ok := keys[name]; !ok || k.Default != want {
			t.Errorf("%s: default is %q (listed: %t), want %q", name, k.Default, ok, want)
		}
	}
	if got := keys["totem.config_version"].Values; got != "a number" {
		t.Errorf("totem.config_version accepts %q, want any number", got)
	}
}
