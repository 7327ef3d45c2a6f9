package crmtools

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// judgePlan looks again at answers of crm_simulate that tell the same state and another plan. That is
// right if Pacemaker 3 plans as we do; three asks it, and is nil if it is not at hand.
func (m *meeting) judgePlan(peer, ours answer, three func() (answer, error)) error {
	if untilPlan(peer.out) != untilPlan(ours.out) || planOf(peer) == planOf(ours) || ours.rc != "0" && ours.rc != "1" {
		return nil
	}
	if three == nil {
		m.how, m.kind = otherPlan, "crm_simulate: no Pacemaker 3 was asked"
		return nil
	}
	newer, err := three()
	if err != nil {
		return err
	}
	if planOf(newer) == planOf(ours) {
		m.how, m.kind = onPurpose, "crm_simulate: Pacemaker 3 plans the same as we do"
		return nil
	}
	a, b := firstDifference(planOf(newer), planOf(ours))
	m.how, m.kind = otherPlan, "crm_simulate of Pacemaker 3: "+unnamed(a, 100)+" | "+unnamed(b, 100)
	m.text += fmt.Sprintf("=== plan of Pacemaker 3\n%s\n=== our plan\n%s\n", planOf(newer), planOf(ours))
	return nil
}

// planLine is a score, a line of the summary or an action, in all layouts.
var planLine = regexp.MustCompile(`^(.* (score|utilization) on |Original: |Remaining: |(Start|Stop|Restart|Reload|Recover|Move|Migrate|Promote|Re-promote|Demote|Fence|Fencing) |` +
	`\w+ action: |<(\w+_action|node_weight|promotion_score|utilization|capacity) )`)

// unplaced are scores that each version writes its own way, and that decide nothing: of the promotion
// of an instance without a node, and of a bundle's node for what cannot be there.
var unplaced = regexp.MustCompile(`promotion score (on none|\(inactive\))|<promotion_score id="[^"]*" score="[^"]*"/>|(on |node=")\w+-\d+(: |" score=")-INFINITY`)

// planOf is the exit code and the plan of an answer, without the words and layout of a version.
func planOf(a answer) string {
	lines := []string{a.rc}
	for line := range strings.Lines(strings.NewReplacer("_allocate", "_assign", "finalize_assignment", "assign_resource").Replace(a.out)) {
		line = strings.TrimPrefix(strings.Join(strings.Fields(line), " "), "* ")
		if planLine.MatchString(line) && !unplaced.MatchString(line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// planned begins what tells of a plan, in all layouts.
var planned = regexp.MustCompile(`(?m)^(Transition Summary:|(Allocation Scores|Utilization).*|.* allocation score on .*|Original: .*|(Start|Stop|Restart|Recover|Move|Migrate|Promote|Demote|Fence) .*|  <(allocations|utilizations|allocations_utilizations|actions)/?>)$`)

// untilPlan is what an answer says before it tells of a plan.
func untilPlan(text string) string {
	if at := planned.FindStringIndex(text); at != nil {
		return text[:at[0]]
	}
	return text
}

// kept is a document as the peer's nodes would keep it: histories with the digests that they write
// (without one the peer restarts a service, and Pacemaker 3 does not), and fencing only where there
// is a device. The peer itself tells the digests, when it brings everything up.
func kept(ctx context.Context, name string, root *cib.Elem) (*cib.Elem, error) {
	unwanted := []string{"target-role", "is-managed", "maintenance", "standby"}
	idle := each(root, func(e *cib.Elem) *cib.Elem {
		return e.Drop(func(k *cib.Elem) bool {
			return slices.Contains([]string{"cluster_property_set", "rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket", "node_state"}, k.Name()) || slices.Contains(unwanted, k.Get("name"))
		})
	})
	if err := os.WriteFile(name, idle.AppendXML(nil, true), 0o600); err != nil {
		return nil, err
	}
	args := []string{"-x", name, "-XQ", "-q", "true"}
	for n := range root.Path("configuration", "nodes").Named("node") {
		args = append(args, "-u", n.Get("uname"))
	}
	var ended *exec.ExitError
	if err := exec.CommandContext(ctx, filepath.Join(peerDir, "crm_simulate"), args...).Run(); err != nil && !errors.As(err, &ended) {
		return nil, err
	}
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	up, err := cib.Parse(text)
	if err != nil {
		return nil, err
	}
	digests := map[string]string{}
	up.Child("status").Walk(func(e *cib.Elem) bool {
		digests[e.Get("operation_key")] = e.Get("op-digest")
		return true
	})
	fenced := strings.Contains(root.String(), `class="stonith"`)
	return each(root.With("crm_feature_set", peerFeatureSet), func(e *cib.Elem) *cib.Elem {
		switch {
		case e.Name() == "lrm_resource":
			return digested(e, digests)
		case e.Name() == "node_state": // without on_node Pacemaker 3 sorts a history by time, not by call
			return each(e, func(op *cib.Elem) *cib.Elem {
				if op.Name() == "lrm_rsc_op" {
					return op.With("on_node", e.Get("uname"))
				}
				return op
			})
		case e.Name() == "crm_config" && !fenced:
			e = e.Drop(func(set *cib.Elem) bool { return len(set.Kids()) == 0 })
			return e.Append(cib.New("cluster_property_set", cib.Attr{Name: "id", Value: "fenceless"}).
				Append(cib.New("nvpair", cib.Attr{Name: "id", Value: "fenceless-no"}, cib.Attr{Name: "name", Value: "stonith-enabled"}, cib.Attr{Name: "value", Value: "false"})))
		case !fenced:
			return e.Drop(func(k *cib.Elem) bool { return k.Get("name") == "stonith-enabled" })
		}
		return e
	}), nil
}

// digested is a history with digests. Operations of which none is known are left out; those under
// way have begun last.
func digested(history *cib.Elem, digests map[string]string) *cib.Elem {
	var kids []*cib.Elem
	for _, op := range history.Kids() {
		digest := digests[op.Get("operation_key")]
		for _, task := range []string{"_start_0", "_monitor_0"} {
			if digest == "" && op.Get("interval") == "0" {
				digest = digests[history.ID()+task]
			}
		}
		if op.Get("call-id") == "-1" {
			op = op.With("last-rc-change", strconv.FormatInt(time.Now().Unix(), 10))
		}
		if digest != "" {
			kids = append(kids, op.With("op-digest", digest))
		}
	}
	return history.WithKids(kids)
}

// each makes a tree anew, from the leaves up.
func each(e *cib.Elem, change func(*cib.Elem) *cib.Elem) *cib.Elem {
	kids := slices.Clone(e.Kids())
	for i, k := range kids {
		kids[i] = each(k, change)
	}
	return change(e.WithKids(kids))
}
