package console_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/shell/crm"
)

// translate stands in for the command line's parser, for crm syntax only.
func translate(root *cib.Elem, q ops.Translate) ops.Translated {
	after, _, _ := crm.Load(q.Text, root, crm.Replace) // the tests send valid texts
	return ops.Translated{Text: after.Child("configuration").String()}
}

// apply previews a change and applies it.
func (b *browser) apply(change ops.MakePlan) {
	b.t.Helper()
	var p ops.Plan
	b.want(http.StatusOK, "POST", "/v1/plans", change, &p)
	b.want(http.StatusOK, "POST", "/v1/plans/"+p.ID+"/apply", nil, nil)
}

func command(line string) ops.MakePlan { return ops.MakePlan{Command: strings.Fields(line)} }

func startEditing(t *testing.T) (*house, *browser, ops.Translated) {
	h := open(t, time.Hour)
	b := h.browser(t)
	b.enter(h, "root", ops.ModeAll)
	var start ops.Translated
	b.want(http.StatusOK, "POST", "/v1/text", nil, &start)
	return h, b, start
}

// Changes that others make before or after the preview survive.
func TestDraftKeepsConcurrentChanges(t *testing.T) {
	h, b, start := startEditing(t)
	b.apply(command("mainstay node standby n3"))
	b.apply(command("crm configure location keep vip -inf: n1"))
	var p ops.Plan
	b.want(http.StatusOK, "POST", "/v1/plans", ops.MakePlan{Text: start.Text + "primitive mine ocf:heartbeat:Dummy\n", Replace: true, Base: start.Base}, &p)
	b.apply(command("mainstay node attribute n2 master-pg=-1000"))
	b.want(http.StatusOK, "POST", "/v1/plans/"+p.ID+"/apply", nil, nil)
	for _, want := range []string{"standby=on", "location keep", "master-pg=-1000", "primitive mine"} {
		if got := crm.Format(h.CIB()); !strings.Contains(got, want) {
			t.Errorf("%q is missing:\n%s", want, got)
		}
	}
}

// A conflict is refused until the user chooses a side; other changes of both sides are kept.
func TestDraftConflict(t *testing.T) {
	_, b, start := startEditing(t)
	b.apply(command("pcs resource update vip ip=10.0.0.10"))
	b.apply(command("mainstay node standby n3"))
	text := strings.NewReplacer("10.0.0.9", "10.0.0.11", "db 10:", "db 20:").Replace(start.Text)
	var refusal ops.Problem
	b.want(http.StatusConflict, "POST", "/v1/plans", ops.MakePlan{Text: text, Replace: true, Base: start.Base}, &refusal)
	if got, want := strings.Join(refusal.Details, "\n"), "-primitive vip IPaddr2 params ip=10.0.0.10\n+primitive vip IPaddr2 params ip=10.0.0.11"; got != want {
		t.Errorf("conflict:\n%s\nwant:\n%s", got, want)
	}
	for side, address := range map[string]string{"text": "10.0.0.11", "cluster": "10.0.0.10"} {
		var merged ops.Translated
		b.want(http.StatusOK, "POST", "/v1/text", ops.Translate{Text: text, Replace: true, Base: start.Base, Merge: side}, &merged)
		if !strings.Contains(merged.Text, address) || !strings.Contains(merged.Text, "db 20:") || !strings.Contains(merged.Text, "standby=on") {
			t.Errorf("merge %s:\n%s", side, merged.Text)
		}
		b.want(http.StatusOK, "POST", "/v1/plans", ops.MakePlan{Text: merged.Text, Replace: true, Base: merged.Base}, nil)
	}
}

// An invalid address is marked in the editor, and no plan that contains one can be applied.
func TestInvalidAddress(t *testing.T) {
	_, b, start := startEditing(t)
	var checked ops.Translated
	text := strings.Replace(start.Text, "10.0.0.9", "172.18.94.610", 1)
	b.want(http.StatusOK, "POST", "/v1/text", ops.Translate{Text: text, Replace: true}, &checked)
	if len(checked.Problems) != 1 || !strings.Contains(strings.Split(text, "\n")[checked.Problems[0].Line-1], "94.610") {
		t.Errorf("problems: %+v", checked.Problems)
	}
	for line, valid := range map[string]bool{
		"vip ip=172.18.94.610": false, "vip ip=10.0.0": false, "vip ip=db.example": false, "vip ip=fd00::g": false, "vip cidr_netmask=33": false, "db --force ipaddr=10.0.0.256": false,
		"vip ip=fd00::1 cidr_netmask=64": true, "vip cidr_netmask=255.255.255.0": true, "db --force ipaddr=bmc.example": true, "db --force version=1.2.3.400": true,
	} {
		var p ops.Plan
		b.want(http.StatusOK, "POST", "/v1/plans", command("pcs resource update "+line), &p)
		if (len(p.Problems) == 0) != valid || (p.Refused == "") != valid {
			t.Errorf("%s: problems %+v, refused %q; want valid=%t", line, p.Problems, p.Refused, valid)
		}
	}
}
