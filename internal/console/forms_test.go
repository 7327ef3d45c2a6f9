package console_test

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// Every recipe, filled in with its examples, is a configuration without a mistake, and its plan
// can be made.
func TestRecipes(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	var forms ops.Forms
	if got := b.ask("GET", "/v1/forms", nil, &forms); got != 200 || len(forms.Recipes) == 0 {
		t.Fatalf("%d %+v", got, forms)
	}
	for _, r := range forms.Recipes {
		t.Run(r.Name, func(t *testing.T) {
			text := r.Text
			for _, f := range r.Fields {
				if !strings.Contains(text, "{"+f.Name+"}") {
					t.Errorf("field %s stands nowhere", f.Name)
				}
				text = strings.ReplaceAll(text, "{"+f.Name+"}", strings.NewReplacer("vip", "address", "node", "n", `"`, `\"`, `\`, `\\`).Replace(f.Value+f.Example))
			}
			text = regexp.MustCompile(`(\w+=)(ha-all .*?\}) op`).ReplaceAllString(text, `$1"$2" op`) // the one value with spaces
			var p ops.Plan
			if got := b.ask("POST", "/v1/plans", ops.MakePlan{Text: text}, &p); got != 200 || len(p.Problems) > 0 || len(p.Actions) == 0 {
				t.Errorf("%d %+v\n%s", got, p, text)
			}
			for row := range strings.Lines(p.Said) {
				if strings.Contains(row, "warning") && !strings.Contains(row, "is not installed") {
					t.Errorf("%s\n%s", p.Said, text)
				}
			}
		})
	}
}

// The forms know every element that a configuration may have, and describe the options.
func TestForms(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	var forms ops.Forms
	b.ask("GET", "/v1/forms", nil, &forms)
	for _, name := range slices.Sorted(maps.Keys(forms.Elements)) {
		attributes, _ := cib.Allowed(name)
		for _, f := range forms.Elements[name].Fields {
			if !slices.Contains(attributes, f.Name) {
				t.Errorf("%s has no attribute %s", name, f.Name)
			}
		}
	}
	if order := forms.Elements["rsc_order"]; !order.ID || len(order.Fields) < 3 || order.Fields[0].Name != "first" || order.Fields[0].Names != "resource" || order.Fields[2].Values[0] != "Mandatory" {
		t.Errorf("an order: %+v", order)
	}
	for _, kind := range []string{"cluster", "meta", "device"} {
		if len(forms.Options[kind]) < 10 {
			t.Errorf("options of kind %s: %+v", kind, forms.Options[kind])
		}
		for _, p := range forms.Options[kind] {
			if _, known := cib.MetaOption(p.Name); p.Short == "" || strings.Contains(p.Short, "no effect") || p.Name == "dc-version" || kind == "meta" && !known {
				t.Errorf("option %s: %+v", kind, p)
			}
		}
	}
}

// A command line is completed as on a shell, in the words of each tool.
func TestCompletions(t *testing.T) {
	h := open(t, time.Minute)
	b := h.browser(t)
	b.enter(h, "root", "")
	for line, want := range map[string]string{ //order: each by itself
		"": "mainstay crm pcs", "ma": "mainstay", "mainstay no": "node", "mainstay resource mo": "move", "mainstay resource move ": "db vip", "mainstay resource move db ": "n1 n2 n3",
		"pcs resource move vip-": "vip-here", "crm resource sto": "stop", "crm resource stop d": "db", "mainstay run ": "", "sh -c ": "",
	} {
		var got []string
		if code := b.ask("GET", "/v1/completions?line="+strings.ReplaceAll(line, " ", "+"), nil, &got); code != 200 || strings.Join(got, " ") != want {
			t.Errorf("%q: %d %q, want %q", line, code, got, want)
		}
	}
}

// A rehearsal tells how far it is, is nobody else's, and ends when its user wants it to.
func TestRehearsal(t *testing.T) {
	h := open(t, time.Minute)
	played := make(chan struct{})
	h.rehearse = func(ctx context.Context, only string, told func(int, int, []string)) (any, string, error) {
		told(1, 3, []string{"power:n1"})
		played <- struct{}{}
		select {
		case <-played:
			return map[string]int{"services": 2}, "of " + only, nil
		case <-ctx.Done():
			return nil, "", errors.New("it was ended")
		}
	}
	b := h.browser(t)
	b.enter(h, "root", "")
	begin := func() ops.Rehearsal {
		var r ops.Rehearsal
		if got := b.ask("POST", "/v1/rehearsals", ops.Rehearse{Only: "power:n1"}, &r); got != 200 || r.ID == "" || r.Ended {
			t.Fatalf("%d %+v", got, r)
		}
		<-played
		return r
	}
	until := func(id string, ended bool) (r ops.Rehearsal) {
		for r.ID == "" || r.Ended != ended {
			if got := b.ask("GET", "/v1/rehearsals/"+id, nil, &r); got != 200 {
				t.Fatal(got)
			}
		}
		return r
	}
	r := begin()
	if got := until(r.ID, false); got.Done != 1 || got.All != 3 || got.Playing[0] != "power:n1" {
		t.Errorf("%+v", got)
	}
	played <- struct{}{}
	if got := until(r.ID, true); got.Report == nil || got.Story != "of power:n1" || got.Problem != "" {
		t.Errorf("%+v", got)
	}
	r = begin()
	if got := b.ask("DELETE", "/v1/rehearsals/"+r.ID, nil, nil); got != 200 {
		t.Error(got)
	}
	if got := until(r.ID, true); got.Problem != "it was ended" {
		t.Errorf("%+v", got)
	}
	if got := b.ask("GET", "/v1/rehearsals/other", nil, nil); got != 404 {
		t.Errorf("one that is not there: %d", got)
	}
}
