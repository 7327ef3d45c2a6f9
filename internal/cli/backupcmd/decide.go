package backupcmd

import (
	"bufio"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/backup"
)

// replicaFlags answer the question which replicas are current.
type replicaFlags struct {
	newest          []string
	unchanged, hold bool
}

func (o *replicaFlags) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringArrayVar(&o.newest, "newest", nil, "`RESOURCE=NODE` names the node with a resource's newest data (repeatable)")
	f.BoolVar(&o.unchanged, "unchanged", false, "the other replicated data is on every node as it was at the backup")
	f.BoolVar(&o.hold, "hold", false, "keep the other replicated resources stopped (default without a terminal)")
}

// parse returns nil if no flag is set.
func (o replicaFlags) parse(root *cib.Elem) (backup.Decisions, error) {
	if len(o.newest) == 0 && !o.unchanged && !o.hold {
		return nil, nil
	}
	ds := backup.Decisions{}
	for _, r := range backup.ListReplicated(root) {
		ds[r.ID] = backup.Decision{Unchanged: o.unchanged}
	}
	for _, arg := range o.newest {
		id, node, _ := strings.Cut(arg, "=")
		if id == "" || node == "" {
			return nil, face.Failf(face.Usage, "--newest needs RESOURCE=NODE, not %q", arg)
		}
		p, err := intent.NeedResource(root, id)
		if err == nil {
			err = backup.CheckNode(root, node)
		}
		if err != nil {
			return nil, err
		}
		id = intent.Outermost(p).Elem.ID()
		switch d, replicated := ds[id]; {
		case !replicated:
			return nil, face.Failf(face.Usage, "--newest %s: %s needs no decision about its replicas", arg, id)
		case d.Newest != "":
			return nil, face.Failf(face.Usage, "--newest names %s twice", id)
		}
		ds[id] = backup.Decision{Newest: node}
	}
	return ds, nil
}

// decide takes the decisions from the flags, from the restore that is being repeated, or from the terminal.
func (a *app) decide(root *cib.Elem, l backup.Layout, o replicaFlags) (backup.Decisions, error) {
	ds, err := o.parse(root)
	if ds != nil || err != nil {
		return ds, err
	}
	if ds = backup.RecallDecisions(root, l); ds != nil {
		return ds, nil
	}
	ds, in := backup.Decisions{}, bufio.NewScanner(a.Stdin)
	for _, r := range backup.ListReplicated(root) {
		if !a.Interactive {
			ds[r.ID] = backup.Decision{}
		} else if ds[r.ID], err = a.ask(in, r.ID, backup.ListNodes(root)); err != nil {
			return nil, err
		}
	}
	return ds, nil
}

func (a *app) ask(in *bufio.Scanner, resource string, nodes []string) (backup.Decision, error) {
	a.Errorf("The backup cannot tell which replica of %s is current. A wrong answer loses data.\n"+
		"Give the same answer on every host:\n"+
		"  NODE       that node has the newest data (%s)\n"+
		"  unchanged  every node has the data that it had at the backup\n"+
		"  hold       decide later, or this host joins a running cluster\n", resource, strings.Join(nodes, ", "))
	for {
		if a.Errorf("Newest data of %s [hold]: ", resource); !in.Scan() {
			return backup.Decision{}, face.Failf(face.Unsafe, "no answer; nothing was changed")
		}
		switch answer := strings.TrimSpace(in.Text()); {
		case answer == "" || answer == "hold":
			return backup.Decision{}, nil
		case slices.Contains(nodes, answer):
			return backup.Decision{Newest: answer}, nil
		case answer == "unchanged":
			return backup.Decision{Unchanged: true}, nil
		default:
			a.Errorf("%q is none of these answers\n", answer)
		}
	}
}

// reportDecisions says how the restored CIB differs from the archived one.
func (a *app) reportDecisions(archived *cib.Elem, ds backup.Decisions) error {
	root, err := ds.Apply(archived)
	if err != nil {
		return err
	}
	var dropped, others []ownership.Key
	for _, d := range ownership.Compare(archived, root) {
		if d.Kind == ownership.ClusterRecord && len(d.After) == 0 {
			dropped = append(dropped, d.Key)
		}
	}
	if len(dropped) > 0 {
		a.Printf("left out the old cluster's own records: %s\n", ownership.Describe(dropped))
	}
	decided := map[ownership.Key]bool{}
	for _, r := range backup.ListReplicated(root) {
		for _, record := range r.Records {
			decided[record.Key] = true
		}
		a.Printf("%s", r.DescribeRemoved(archived, ds[r.ID]))
		const text = "unless this node joins a running cluster, %s\n"
		if r.IsHeld(root) {
			a.Errorf("warning: "+text, r.Describe(backup.Decision{}))
		} else {
			a.Printf(text, r.Describe(ds[r.ID]))
		}
	}
	for _, record := range backup.ListAgentRecords(root) {
		if !decided[record.Key] {
			others = append(others, record.Key)
		}
	}
	if len(others) > 0 {
		a.Errorf("warning: these records of agents are restored as they were; "+
			"check them if the application data is newer than the backup: %s\n", ownership.Describe(others))
	}
	return nil
}
