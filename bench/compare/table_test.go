package main

import (
	"strings"
	"testing"
)

func TestTable(t *testing.T) {
	rows, err := selectRows("hang-suspicion,off")
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	(&table{rows: rows, results: map[cell][][]float64{
		{"off", pacemaker().name}:             {{9, 7, 8, 12}},
		{"off", mainstay().name}:              nil,
		{"hang-suspicion", keepalived().name}: {{3}},
	}}).write(&got)
	want := `
| | Corosync + Pacemaker | Mainstay |
| --- | --- | --- |
| power cut that the device reports → the address answers elsewhere | 8.50 s (7.00 to 12.00) | failed |
| a node hangs, with ` + "`move-on-suspicion`" + ` | keepalived: 3.00 s | not measured |
`
	if got.String() != want {
		t.Errorf("got:%s\nwant:%s", &got, want)
	}
}

func TestUnknownRowIsRefused(t *testing.T) {
	for _, list := range []string{"", "readme,of", "off,"} {
		if rows, err := selectRows(list); err == nil {
			t.Errorf("%q selects %d rows, want an error", list, len(rows))
		}
	}
}
