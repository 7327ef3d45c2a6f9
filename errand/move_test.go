package errand

import (
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
)

func TestMoveKeepsOtherBans(t *testing.T) {
	for _, c := range []struct {
		banned, byAgent, node string
		away                  bool
		lifted                string
	}{
		{"b c", "", "b", false, "b"},
		{"b", "b", "b", false, ""},
		{"b", "", "a", true, ""},
		{"b c", "c", "a", true, "b"},
	} {
		check := func(root *cib.Elem, err error) *cib.Elem {
			if err != nil {
				t.Fatal(err)
			}
			return root
		}
		root := check(cib.ParseString(`<cib><configuration><crm_config/><constraints/>
<nodes><node id="1" uname="a"/><node id="2" uname="b"/><node id="3" uname="c"/></nodes></configuration></cib>`))
		for node := range strings.FieldsSeq(c.banned) {
			root = check(cib.Apply(root, []cib.Edit{intent.Put(root, intent.Ban("db", node, intent.Placing{}))}))
		}
		isAgents := func(i ownership.Item) bool { return i.Elem.Get("node") == c.byAgent }
		root = check(cib.Apply(root, ownership.Mark(root, isAgents)))
		lifted := ""
		for _, e := range clearForMove(root, "db", c.node, c.away) {
			lifted += strings.TrimPrefix(e.Elem.ID(), "cli-ban-db-on-")
		}
		if lifted != c.lifted {
			t.Errorf("%+v: lifted %q", c, lifted)
		}
	}
}

func TestRestartKeepsABan(t *testing.T) {
	s := &stage{t: t, at: map[string][]string{}}
	s.do("cluster", nil, `<clone id="c"><primitive id="p" class="ocf" provider="heartbeat" type="Dummy"/></clone>`)
	ban := intent.Put(s.root, intent.Ban("c", "n2", intent.Placing{Promoted: true}))
	s.apply([]cib.Edit{ban})
	s.do("restart", []string{"c", "n2"}, "")
	s.do("next", []string{"idle", "10m"}, "")
	if left := s.root.Path("configuration", "constraints").Kids(); len(left) != 1 || !left[0].Equal(ban.Elem) {
		t.Errorf("constraints: %v", left)
	}
}
