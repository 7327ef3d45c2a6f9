package resolve

import (
	"strings"
	"testing"

	"mainstay/cib"
)

func TestNextAddress(t *testing.T) {
	for a, want := range map[string]string{ //order: independent cases
		"192.168.1.1": "192.168.1.2", "192.168.1.254": "192.168.2.1", "192.168.255.254": "192.169.0.1", "no address": "no address", "": "",
	} {
		if got := nextAddress(a); got != want {
			t.Errorf("after %s comes %s, want %s", a, got, want)
		}
	}
}

func TestImpliedResources(t *testing.T) {
	for _, c := range []struct{ resources, want string }{
		{`<bundle id="web"><podman image="x"/></bundle><primitive id="web-db"/>`, "web-podman-0"},
		{`<bundle id="web"><docker image="x" masters="2"/><network control-port="3122"/><primitive id="p"/></bundle>`, "web-docker-0 web-0 web-docker-1 web-1"},
		{`<bundle id="web"><podman image="x" replicas="2" promoted-max="3"/><network ip-range-start="10.0.0.254"/></bundle>`,
			"web-podman-0 web-ip-10.0.0.254 web-podman-1 web-ip-10.0.1.1"},
		{`<primitive id="web-0"/><bundle id="web"><podman image="x"/><network ip-range-start="fd00::1"/><primitive id="p"/></bundle>`,
			"web-podman-0 web-ip-fd00..1 web-remote-0"},
		{`<bundle id="web"><rkt image="x"/></bundle>`, ""},
		{`<primitive id="web"/>`, ""},
		{``, ""},
	} {
		root, err := cib.Parse([]byte(`<cib><configuration><resources>` + c.resources + `</resources></configuration></cib>`))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(AsWritten(root).Resource("web").Implied(), " "); got != c.want {
			t.Errorf("%s implies %q, want %q", c.resources, got, c.want)
		}
	}
}
