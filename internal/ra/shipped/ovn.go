package shipped

import (
	"context"
	"errors"

	"mainstay/agent"
	"mainstay/internal/ra/ovsdb"
)

func ovnAgents() []definition {
	return []definition{{names: []string{"mainstay/ovn-database"}, open: func(r *resource) driver { return ovnDatabase{r} }, description: description{
		title: "Clustered OVN database",
		about: "Runs one Raft member of OVN's northbound or southbound database, as an anonymous clone with a recurring monitor. The members create the " +
			"cluster when none of them has one, admit reinstalled nodes, remove dropped ones, and convert the schema after an upgrade. " +
			"Without a majority, the resource is reported as degraded. Requires Open vSwitch 3.3 or later.",
		actions:    timing{start: 600, stop: 300, monitor: 60, interval: 20}.listActions(action{name: "reload-agent", timeout: 20}),
		required:   []string{"database", "members"},
		reloadable: []string{"members", "election_timer", "inactivity_probe"},
		params: []param{
			{"database", "string", "", "The database: nb or sb. Clients connect to port 6641 or 6642, and Raft uses port 6643 or 6644."},
			{"members", "string", "", "Nodes that run the database, with the addresses on which they listen. Example: node1=10.0.0.11 node2=10.0.0.12 node3=10.0.0.13."},
			{"election_timer", "integer", "4000", "Milliseconds without a heartbeat after which the members elect a new leader. A stall of up to two thirds of this time causes no election."},
			{"inactivity_probe", "integer", "60000", "Milliseconds after which the server probes an idle client. It disconnects the client after twice this time; 0 disables the probe."},
			{"certificate", "string", "", "PEM file with a key and a certificate for the member's address, as a " +
				"server and a client. It turns on TLS for clients and Raft. A change restarts all members."},
			{"ca_file", "string", "", "PEM file of the CA. Any holder of its certificates can act as a member."},
		}}}}
}

// ovnDatabase translates between OCF and package ovsdb.
type ovnDatabase struct{ *resource }

// openMember returns a member whenever the database is known: invalid values of the other
// parameters must not keep a running server from being found and stopped.
func (o ovnDatabase) openMember() (*ovsdb.Member, error) {
	db, err := ovsdb.FindDatabase(o.param("database"))
	if err != nil {
		return nil, failf(agent.NotConfigured, "%v", err)
	}
	config, err := ovsdb.ParseConfig(o.param)
	if err != nil {
		err = failf(agent.NotConfigured, "%v", err)
	}
	return ovsdb.NewMember(db, config, o.Cluster, o.Err), err
}

func (o ovnDatabase) Validate(ctx context.Context) error {
	m, err := o.openMember()
	if err != nil {
		return err
	}
	if err := m.CheckInstalled(ctx); err != nil {
		return failf(agent.NotInstalled, "%v", err)
	}
	return nil
}

func (o ovnDatabase) Start(ctx context.Context) error {
	m, _ := o.openMember() // Validate reports the error
	err := o.Validate(ctx)
	if err == nil {
		err = m.Start(ctx)
	}
	if problem, ok := errors.AsType[ovsdb.Degraded](err); ok {
		o.explain("%v", problem)
		return nil
	} else if errors.Is(err, ovsdb.ErrNotRunning) {
		return errors.New("ovsdb-server exited shortly after starting; see its log in /var/log/ovn")
	}
	return err
}

func (o ovnDatabase) Stop(ctx context.Context) error {
	if m, _ := o.openMember(); m != nil {
		return m.Stop(ctx)
	}
	return nil
}

func (o ovnDatabase) Monitor(ctx context.Context) error {
	m, invalid := o.openMember()
	if m == nil {
		return failf(agent.NotRunning, "")
	}
	check := m.Probe
	interval, managed := o.givenParam("CRM_meta_interval"), o.givenParam("CRM_meta_is_managed")
	if invalid == nil && interval != "" && interval != "0" && (managed == "" || agent.IsTrue(managed)) {
		check = m.Monitor
	}
	err := check(ctx)
	if problem, ok := errors.AsType[ovsdb.Degraded](err); ok {
		return failf(agent.Degraded, "%v", problem)
	} else if errors.Is(err, ovsdb.ErrNotRunning) {
		return failf(agent.NotRunning, "")
	} else if err == nil && invalid != nil { // "not configured" would stop all members for a typing error
		return failf(agent.Degraded, "%v", invalid)
	}
	return err
}

// Reload has nothing to do, because each monitor applies the parameters.
func (ovnDatabase) Reload(context.Context) error { return nil }
