package crmsimulate

import (
	"strings"
	"testing"

	"mainstay/internal/pure/forecast/dryrun"
)

func TestParseOp(t *testing.T) {
	for spec, want := range map[string]dryrun.Operation{
		"vip_monitor_10000@n1=7":      {Resource: "vip", Task: "monitor", Interval: 10000, Node: "n1", RC: 7},
		"my_vip_start_0@n1.example=1": {Resource: "my_vip", Task: "start", Interval: 0, Node: "n1.example", RC: 1},
		"db:0_promote_0@n2=9":         {Resource: "db:0", Task: "promote", Interval: 0, Node: "n2", RC: 9},
		"my_vm_migrate_to_0@n2=1":     {Resource: "my_vm", Task: "migrate_to", Interval: 0, Node: "n2", RC: 1},
		"vm_migrate_from_0@n2=1":      {Resource: "vm", Task: "migrate_from", Interval: 0, Node: "n2", RC: 1},
		"a_reload-agent_0@n2=1":       {Resource: "a", Task: "reload-agent", Interval: 0, Node: "n2", RC: 1},
	} {
		if got, err := parseOp(spec); err != nil || got != want {
			t.Errorf("%s: %+v %v, want %+v", spec, got, err, want)
		}
	}
	for spec, want := range map[string]string{
		"":                       "found 0 fields",
		"vip":                    "found 1 fields",
		"vip_monitor_0@n1":       "found 2 fields",
		"vip_monitor_0@=1":       "found 1 fields",
		"vip_monitor_10s@n1=not": "found 2 fields",
		"vip@n1=1":               "expected RSC_TASK_INTERVAL@NODE=RC",
		"vip_monitor_x@n1=1":     "expected RSC_TASK",
		"vip_monitor_-1@n1=1":    "expected RSC_TASK",
		"monitor_0@n1=1":         "expected RSC_TASK",
		"_monitor_0@n1=1":        "expected RSC_TASK",
	} {
		if _, err := parseOp(spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", spec, err, want)
		}
	}
}

func TestParseOptions(t *testing.T) {
	o, err := parse(strings.Fields("-x in.xml -sSQ -D a.dot -G a.exp -t 2005-020 -u n1 -u n2 -i vip_monitor_10000@n1=7 --output-as=xml"))
	if err != nil {
		t.Fatal(err)
	}
	if o.file != "in.xml" || !o.scores || !o.execute || !o.quiet || o.saveDot != "a.dot" || o.saveGraph != "a.exp" || o.date != "2005-020" ||
		len(o.up) != 2 || !o.changes() || !o.xml {
		t.Errorf("%+v", o)
	}
	for args, want := range map[string]string{
		"--what":          "Unknown option --what",
		"-x":              "Missing argument for -x",
		"-x a -p":         "mutually exclusive",
		"-x a -F nothing": "found 1 fields",
		"--output-as=pdf": "Unknown output format",
		"--repeat=0":      "at least 1",
		"-q perhaps":      "expected true or false",
	} {
		if _, err := parse(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", args, err, want)
		}
	}
}
