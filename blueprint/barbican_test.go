package blueprint

import (
	"fmt"
	"strings"
	"testing"
)

func TestBarbicanKeepsItsKey(t *testing.T) {
	const key, inUse = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=", "[database]\nconnection = mysql+pymysql://b:p@db/barbican\n"
	cloud := parseFor(t, Epoxy, Example+"services: keystone barbican\n")
	for _, c := range []struct{ name, have, own, want string }{
		{"as packaged", "[database]\nconnection = sqlite:////var/lib/barbican/db\n", "", "<nil>"},
		{"generated", generateOver(cloud, Machine{}, nil)[barbicanConf], "", "<nil>"},
		{"adopted with the built-in key", inUse, "", "kek would replace its default"},
		{"adopted with another key", inUse + "[simple_crypto_plugin]\nkek = " + key + "\n", "", "kek would change"},
		{"adopted with its key", inUse + "[simple_crypto_plugin]\nkek = " + key + "\n", key, "<nil>"},
		{"malformed key", "", "password", "is not a key"},
	} {
		files := barbican(&site{Cloud: cloud, secrets: Secrets{Seed: []byte("seed"), Own: map[string]string{barbicanKey: c.own}}})
		if got := fmt.Sprint(files[len(files)-1].CheckChange(c.have)); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
