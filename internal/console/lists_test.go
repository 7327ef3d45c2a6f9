package console

import (
	"encoding/json"
	"strings"
	"testing"

	"mainstay/ops"
)

// The resource page once crashed on "notes":null.
func TestListsAreNeverNull(t *testing.T) {
	shared := ops.Explanation{Why: &ops.Obstacles{}, Parts: []ops.Explanation{{Why: &ops.Obstacles{}}}}
	text, err := json.Marshal(withEmptyLists(map[string]any{"explanation": shared, "forms": ops.Forms{}, "list": []ops.Timing(nil)}))
	if err != nil || strings.Contains(string(text), "null") {
		t.Errorf("got %s, %v; want no null", text, err)
	}
	if shared.Why.List != nil || shared.Parts[0].Notes != nil {
		t.Errorf("the original was modified: %+v", shared)
	}
}
