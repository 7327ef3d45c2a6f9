package openstack

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/blueprint"
	"mainstay/internal/adapter/cloudkeys"
	"mainstay/internal/api/failure"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
)

// tlsDefaultInput is the input in which the requesting node tells the others its default for
// "internal_tls". Their own files could suggest another.
const tlsDefaultInput = "default:internal_tls"

// resolveInternalTLS turns internal TLS on for a new cloud, and keeps the choice of any other.
func (dep *Deployer) resolveInternalTLS(s *site, o Options) (err error) {
	if s.conversion, err = s.keys.Conversion(); err != nil {
		return adviseSync(err)
	}
	installed := s.keys.HasMemberCertificates()
	current := blueprint.UsesInternalTLS(s.root) || s.conversion.Begun || s.root == nil && installed
	adopted := !installed && s.hasEarlierCloud()
	enabled := current || !s.deployed && !adopted
	if sent, found := dep.inputs[tlsDefaultInput]; dep.remote && !s.deployed {
		enabled = found && sent == "true"
	}
	if !dep.remote {
		dep.inputs[tlsDefaultInput] = strconv.FormatBool(enabled)
	}
	switch implicit := s.cloud.ChooseInternalTLS(enabled); {
	case !s.cloud.InternalTLS && (current || installed):
		return failure.Newf(failure.Unsafe,
			"%s is configured for internal TLS, which cannot be turned off", s.node.Name).
			WithRemedy("set \"internal_tls: yes\" in the description")
	case implicit && enabled && adopted && !s.deployed:
		return failure.Newf(failure.Unsafe,
			"%s belongs to an existing cloud, but other controllers are new", s.node.Name).
			WithRemedy("set \"internal_tls\" in the description to yes or no")
	case s.below != "" && s.deployed && s.cloud.InternalTLS && !current && !o.Force:
		return failure.Newf(failure.Unsafe,
			"the image is configured without internal TLS, on which all nodes must agree").
			WithRemedy("delete the key \"internal_tls\", or use --force if the cloud has it or has never run")
	case implicit && s.below != "" && enabled && !current:
		dep.Infof("this image gets internal TLS; images for an existing cloud without it need \"internal_tls: no\"")
	}
	return nil
}

// hasEarlierCloud recognizes a controller that is being adopted. Its cloud may have clients that
// the description does not list. A new package of Keystone uses SQLite.
func (s *site) hasEarlierCloud() bool {
	text, _ := bounded.ReadFile(s.path("/etc/keystone/keystone.conf")) // site.read reports the error
	url, _ := blueprint.ReadOption(string(text), "database", "connection")
	return strings.HasPrefix(url, "mysql") || hostfs.Exists(s.path("/var/lib/mysql/keystone"))
}

// loadSeedAndCertificates keeps the two consistent. Until a seed exists, the CA is a placeholder
// whose key anyone can derive.
func (dep *Deployer) loadSeedAndCertificates(ctx context.Context, s *site, o Options, create bool) (err error) {
	if s.secrets.Seed, err = dep.loadSeed(ctx, s, o, create); err != nil {
		return err
	}
	if s.secrets.Certificates, err = s.keys.Certificates(s.secrets.Seed, s.settings); err != nil {
		return err
	}
	members, err := s.keys.MemberCertificates(s.secrets.Seed, s.settings, s.cloud.MemberCertificates(s.node))
	maps.Copy(s.secrets.Certificates, members)
	return err
}

// convertsToTLS reports whether a deployed cloud has yet to complete its change to internal TLS.
// That cannot be done one node at a time, because members with and without TLS do not connect.
func (s *site) convertsToTLS() bool {
	return s.root != nil && s.deployed && s.cloud.InternalTLS &&
		(s.conversion.Begun || !blueprint.UsesInternalTLS(s.root))
}

// checkConversion rejects what would fail once the cloud has stopped.
func (dep *Deployer) checkConversion(s *site) error {
	servers, _ := s.cloud.InternalTLSResources()
	passwords, _ := s.findPasswordChange()
	switch database := servers[0]; {
	case !s.convertsToTLS():
	case s.switchesQueues() || dep.openPending(s, stoppedResources).exists() || len(s.abandoned) > 0 ||
		len(s.cloud.Retained) > 0 || s.changesControllers() || len(passwords.Old) > 0:
		return failure.Newf(failure.Unsafe, "internal_tls cannot change together with reply_queues, the controllers, "+
			"passwords, or the removal of a service or a storage backend; nothing was changed").
			WithRemedy("apply the other change separately, with --prune if it removes a service")
	case !s.conversion.Begun && s.runs(database) && !slices.Contains(dep.activeOn(s.root, database), s.node.Name):
		return failure.Newf(failure.Unsafe, "%s does not run on this node; nothing was changed", database).
			WithRemedy("to change internal_tls, run this command on a node where it runs")
	}
	return nil
}

// changesControllers reports whether a conversion would begin with other members than those that
// hold the data. Once it has begun, a controller that fails for good must be removable.
func (s *site) changesControllers() bool {
	var have, want []string
	location := s.root.Path("configuration", "constraints").ChildID("rsc_location", "controllers-only")
	for e := range location.Child("rule").Named("expression") {
		have = append(have, e.Get("value"))
	}
	for _, n := range s.cloud.Nodes {
		want = append(want, n.Name)
	}
	slices.Sort(have)
	slices.Sort(want)
	return !s.conversion.Begun && !slices.Equal(have, want)
}

// beginConversion stops the clients, and then the servers. No file has changed yet, so RabbitMQ's
// tools still reach their broker.
func (dep *Deployer) beginConversion(ctx context.Context, s *site) error {
	if !s.convertsToTLS() {
		return nil
	}
	servers, clients := s.cloud.InternalTLSResources()
	s.conversion.Begun = true
	for _, id := range slices.Concat(servers, clients) {
		if s.runs(id) && !slices.Contains(s.conversion.Stopped, id) {
			s.conversion.Stopped = append(s.conversion.Stopped, id)
		}
	}
	if err := s.keys.SetConversion(ctx, s.conversion); err != nil {
		return err
	}
	for _, ids := range [][]string{s.selectStopped(clients), s.selectStopped(servers)} {
		if len(ids) > 0 {
			if err := dep.stopResources(ctx, s, ids); err != nil {
				return err
			}
		}
	}
	return nil
}

// selectStopped omits the resources that were not running when the conversion began.
func (s *site) selectStopped(ids []string) []string {
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		return !slices.Contains(s.conversion.Stopped, id)
	})
}

// finishConversion starts the cloud again, once all controllers have their files.
func (dep *Deployer) finishConversion(ctx context.Context, s *site) error {
	if !s.conversion.Begun {
		return nil
	}
	if err := cmp.Or(dep.loadResources(ctx, s), dep.awaitCluster(ctx, s)); err != nil {
		return err
	}
	servers, clients := s.cloud.InternalTLSResources()
	steps := []blueprint.Step{{Title: "the databases and the message broker", Start: s.selectStopped(servers)}}
	if slices.Contains(s.conversion.Stopped, servers[0]) { // otherwise setup does this
		steps = append(steps, s.cloud.RequireDatabaseTLS())
		if s.cloud.Has("nova") {
			steps = append(steps, s.cloud.UpdateCells())
		}
	}
	clients = s.selectStopped(clients)
	steps = append(steps, blueprint.Step{Title: "the services", Start: clients})
	if err := dep.reprobe(ctx, s, steps); err != nil { // a start may have failed in an earlier attempt
		return err
	}
	for _, step := range steps {
		if len(step.Start)+len(step.Command) > 0 {
			if err := dep.performStep(ctx, s, step); err != nil {
				return err
			}
		}
	}
	if err := s.keys.SetConversion(ctx, cloudkeys.Conversion{}); err != nil {
		return err
	}
	s.conversion = cloudkeys.Conversion{}
	return nil
}
