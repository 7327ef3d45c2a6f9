package ops

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mainstay/cib"
)

// TestEveryRequestTravels fills each request, and looks whether what arrives at the other
// end of its route is the same.
func TestEveryRequestTravels(t *testing.T) {
	for _, way := range slices.Concat(Routes(), ConsoleRoutes()) {
		to := reflect.New(reflect.TypeOf(way.Request))
		for i := range to.Elem().NumField() {
			f := to.Elem().Field(i)
			name, _ := paramName(to.Elem().Type().Field(i))
			switch {
			case name == "id" && !strings.Contains(way.Path, "{id}"): // for all resources
			case f.Kind() == reflect.String:
				f.SetString("a/b c")
			case f.Kind() == reflect.Bool:
				f.SetBool(true)
			case f.Kind() == reflect.Int:
				f.SetInt(7)
			}
		}
		sent := to.Elem().Interface()
		found, err := RouteOf(sent)
		if err != nil || found.Path != way.Path || found.Method != way.Method {
			t.Errorf("%T goes to %s %s, want %s %s: %v", sent, found.Method, found.Path, way.Method, way.Path, err)
		}
		url := map[string]string{}
		for _, p := range Params(sent) {
			url[p.Name] = p.Value
		}
		got := reflect.New(reflect.TypeOf(way.Request))
		if way.Body() {
			text, err := json.Marshal(sent)
			if err != nil {
				t.Fatal(err)
			}
			if err := json.Unmarshal(text, got.Interface()); err != nil {
				t.Errorf("%T: %v in %s", sent, err, text)
			}
		}
		if err := Fill(got.Interface(), func(name string, _ bool) string { return url[name] }); err != nil {
			t.Errorf("%T: %v", sent, err)
		}
		if diff := cmp.Diff(sent, got.Elem().Interface()); diff != "" {
			t.Errorf("%T arrives as another one:\n%s", sent, diff)
		}
	}
}

func TestNoRoute(t *testing.T) {
	for _, r := range []Request{Fence{Action: "off"}, RemoveNode{}, struct{}{}} {
		if way, err := RouteOf(r); err == nil {
			t.Errorf("%#v goes to %s", r, way.Path)
		}
	}
}

func TestEditAsJSON(t *testing.T) {
	base := cib.Version{AdminEpoch: 1, Epoch: 2, NumUpdates: 3}
	e := Edit{Edits: []cib.Edit{{Op: cib.OpCreate, Scope: "resources", Elem: cib.New("primitive", cib.Attr{Name: "id", Value: "a"})}}, Base: &base, DryRun: true}
	text, err := json.Marshal(e)
	if err != nil {
		t.Fatal(err)
	}
	if want := `{"edits":[{"op":"create","scope":"resources","xml":"\u003cprimitive id=\"a\"/\u003e"}],"base":"1.2.3","dry_run":true}`; string(text) != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
	for body, says := range map[string]string{
		`{"edits":[{"op":"create","xml":"<a/>"},{"op":"create","xml":"<a"}]}`: "edit 2: ",
		`{"base":"1.2"}`: "base: ",
		`{"edit":[]}`:    `"edit"`,
		`{"edits":[{"op":"create","xml":"` + strings.Repeat("x", MaxChange+1) + `"}]}`: "the limit is 64 MiB",
	} {
		if err := json.Unmarshal([]byte(body), &e); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%.60s: %v, want one that says %q", body, err, says)
		}
	}
}

// TestOpenAPI checks that every reference leads somewhere and that nothing is undocumented.
func TestOpenAPI(t *testing.T) {
	page, err := OpenAPI("API", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	var doc struct {
		Paths      map[string]map[string]struct{ Summary string }
		Components struct {
			Schemas map[string]*struct{ Properties map[string]any }
		}
	}
	if err := json.Unmarshal(page, &doc); err != nil {
		t.Fatal(err)
	}
	for _, part := range strings.Split(string(page), `"#/components/schemas/`)[1:] {
		name, _, _ := strings.Cut(part, `"`)
		if s := doc.Components.Schemas[name]; s == nil || len(s.Properties) == 0 {
			t.Errorf("schema %s is referred to, and is not there", name)
		}
	}
	for _, r := range Routes() {
		if doc.Paths[r.Path][strings.ToLower(r.Method)].Summary == "" {
			t.Errorf("%s %s has no summary", r.Method, r.Path)
		}
	}
}
