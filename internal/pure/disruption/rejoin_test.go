package disruption_test

import (
	"testing"

	"mainstay/internal/pure/disruption"
)

func TestPrimaryThatWouldNotRejoin(t *testing.T) {
	const hana = "primitive hana ocf:suse:SAPHana params SID=HA1 "
	const clone = "\nclone hanas hana meta promotable=true\nlocation home hanas role=Promoted 100: n1\n"
	manual := disruption.Facts{CIB: start(t, hana+clone)}
	step := disruption.Step{Kind: disruption.Patch, Node: "n1"}
	expect(t, step, manual, "hanas would have no replica")
	expect(t, step, disruption.Facts{CIB: start(t, hana+"AUTOMATED_REGISTER=true"+clone)}, "")
	expect(t, disruption.Step{Kind: disruption.Patch, Node: "n2"}, manual, "")
	expect(t, disruption.Step{Kind: disruption.Drill, Node: "n1", Resources: []string{"dbs"}}, manual, "")
	manual.Baseline.Accepted = []string{"rejoin:hanas"}
	expect(t, step, manual, "")
}
