package shipped

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mainstay/agent"
	"mainstay/galera"
)

// readRecords returns what the CIB holds about the members that missed a bootstrap.
func (d *database) readRecords(ctx context.Context) (map[string]galera.Record, error) {
	values, records := map[string]map[string]string{}, map[string]galera.Record{}
	for _, name := range galera.RecordAttributes(d.name) {
		var err error
		if values[name], err = d.Cluster.Noted(ctx, name); err != nil {
			return nil, err
		}
	}
	for _, nodes := range values {
		for node := range nodes {
			records[node] = galera.ParseRecord(d.name, func(name string) string { return values[name][node] })
		}
	}
	return records, nil
}

// checkDivergence fails if this member has transactions that the cluster went on without, unless
// an operator has given them up. It changes no data, and returns the data as far as it counts.
func (d *database) checkDivergence(ctx context.Context, me string, data galera.DataDir) (counts galera.DataDir, discard bool, err error) {
	records, err := d.readRecords(ctx)
	at, known := data.Position()
	if err != nil || !known { // the record is needed once the data is repaired
		return data, false, err
	}
	r := records[me]
	switch {
	case !r.Diverges(at) && r.Report != "": // the data was replaced
		return data, false, d.Cluster.Note(ctx, me, galera.DivergedAttribute(d.name), "")
	case !r.Diverges(at):
		return data, false, nil
	case r.Discard:
		return galera.DataDir{Recovered: r.From}, true, nil
	}
	r.Report = data.Report()
	if err := d.Cluster.Note(ctx, me, galera.DivergedAttribute(d.name), r.Report); err != nil {
		return data, false, err
	}
	x := galera.Divergence{Record: r, Resource: d.name, Node: me}
	return data, false, failf(agent.GenericError, "the cluster was started without %s, which only this node has; see the alarm in \"mainstay status\"", x.Transactions())
}

// withoutDiverged removes the members whose data does not count. After an error it waits for all.
func (d *database) withoutDiverged(ctx context.Context, s galera.Survey) galera.Survey {
	if len(s.Servers) > 0 || len(s.Unaccounted()) == 0 {
		return s
	}
	records, _ := d.readRecords(ctx)
	return s.Without(records)
}

// requestTransfer has a full state transfer replace the data. An incremental one would keep this
// member's own transactions, and skip those to which the cluster has given the same numbers.
func (d *database) requestTransfer() error {
	if err := d.removeDataFiles(savedStateFile); err != nil {
		return fmt.Errorf("request an SST: %w", err)
	}
	fmt.Fprintf(d.Err, "%sthe diverged data of this node is replaced by a state transfer\n", reasonPrefix)
	return nil
}

// clearRecord must precede the start of a server, whose progress would look like a divergence.
func (d *database) clearRecord(ctx context.Context, me string) error {
	for _, name := range galera.RecordAttributes(d.name) {
		values, err := d.Cluster.Noted(ctx, name)
		if err == nil && values[me] != "" {
			err = d.Cluster.Note(ctx, me, name, "")
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// recordPassed notes on the members whose data a bootstrap ignores where it begins. It returns a
// function that takes the notes back, also after an error.
func (d *database) recordPassed(ctx context.Context, at galera.Position, missing []string) (undo func() error, err error) {
	name := galera.PassedAttribute(d.name)
	before, err := d.Cluster.Noted(ctx, name)
	if err != nil {
		return func() error { return nil }, err
	}
	// A member that misses several bootstraps diverged at the earliest position.
	missing = slices.DeleteFunc(slices.Clone(missing), func(m string) bool { return at.Beyond(galera.ParsePosition(before[m])) })
	for _, m := range missing {
		err = errors.Join(err, d.Cluster.Note(ctx, m, name, at.String()))
	}
	return func() (err error) {
		for _, m := range missing {
			err = errors.Join(err, d.Cluster.Note(context.WithoutCancel(ctx), m, name, before[m]))
		}
		return err
	}, err
}
