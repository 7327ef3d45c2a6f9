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

func TestGrowthRowsWithoutPeerFigures(t *testing.T) {
	rows, err := selectRows("growth")
	if err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	(&table{rows: rows, results: map[cell][][]float64{{"growth-50", pacemaker().name}: {{90}, {1}, nil, nil, nil, {2}, {3}, {4}}}}).write(&got)
	for _, want := range []string{"| 50 addresses: load and start all | 90.00 s |", "| 50 addresses: `mainstay doctor` | not applicable |",
		"| 2000 addresses: load and start all | not measured |"} {
		if !strings.Contains(got.String(), want) {
			t.Errorf("%q is missing from:%s", want, &got)
		}
	}
	if stacks := (options{side: "both"}).stacks(rows[1]); len(stacks) != 1 || stacks[0].name != mainstay().name {
		t.Errorf("%s runs on %d stacks", rows[1].name, len(stacks))
	}
}

func TestUnknownRowIsRefused(t *testing.T) {
	for _, list := range []string{"", "readme,of", "off,"} {
		if rows, err := selectRows(list); err == nil {
			t.Errorf("%q selects %d rows, want an error", list, len(rows))
		}
	}
}
