package procedures

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/procedure"
)

func TestReportOfTheLatestProcedure(t *testing.T) {
	for _, c := range []struct{ history, want string }{
		{"patch:1:running patch:1:passed gone", "1 passed"},
		{"patch:1:running patch:1:passed drill:2:running", "1 passed"},
		{"patch:1:passed gone patch:2:running gone", "2 failed aborted in step 1 of 1, because its record disappeared"},
		{"patch:1:passed patch:2:running drill:3:running", "2 failed aborted in step 1"},
		{"patch:1:passed patch:2:running rejoin gone", "2 failed aborted, or ended while this node was offline"},
		{"patch:1:passed patch:2:running restart gone", "2 failed aborted, or ended while this node was offline"},
		{"patch:1:running restart patch:1:passed gone", "1 passed"},
	} {
		check := func(err error) {
			if err != nil {
				t.Fatalf("%s: %v", c.history, err)
			}
		}
		dir, ring := t.TempDir(), member.RingID{}
		reports := &tracker{archive: archive{files: platform.Real{}, dir: dir}}
		for event := range strings.FieldsSeq(c.history) {
			switch event {
			case "rejoin":
				ring.Seq++
			case "restart":
				check(reports.save())
				reports = &tracker{archive: archive{files: platform.Real{}, dir: dir}}
			case "gone":
				reports.observe(cib.Empty(), ring)
			default:
				f := strings.Split(event, ":")
				text := fmt.Appendf(nil, `{"kind":%q,"id":%q,"state":%q,"steps":[{}]}`, f[0], f[1], f[2])
				root, err := cib.Apply(cib.Empty(), intent.OfSection(cib.Empty(), intent.Options).In("errand-procedure").
					Add("", "procedure", base64.RawURLEncoding.EncodeToString(text)).Edits)
				check(err)
				reports.observe(root, ring)
			}
		}
		check(reports.save())
		list, err := reports.archive.load()
		check(err)
		if got := fmt.Sprint(list[0].ID, " ", list[0].State, " ", list[0].Summary); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.history, got, c.want)
		}
	}
}

func TestUnsavedReportReplacesAnEarlierOne(t *testing.T) {
	reports := &tracker{archive: archive{files: platform.Real{}, dir: t.TempDir()}}
	if err := reports.archive.save(ops.Procedure{ID: "1", Kind: "patch", State: ops.ProgressPassed}); err != nil {
		t.Fatal(err)
	}
	dir := reports.archive.dir
	reports.archive.dir += "/unwritable"
	reports.running = &procedure.Record{Procedure: ops.Procedure{ID: "2", Kind: "patch", Steps: []ops.ProcedureStep{{}}}}
	if reports.save() == nil {
		t.Fatal("the write succeeded")
	}
	reports.archive.dir = dir
	if list, err := reports.load(); err != nil || len(list) != 1 || list[0].State != ops.ProgressFailed {
		t.Errorf("got %+v, %v; want the aborted procedure", list, err)
	}
	if err := reports.save(); err != nil {
		t.Fatal(err)
	}
	if list, _ := reports.archive.load(); list[0].ID != "2" {
		t.Error("the write was not repeated")
	}
}
