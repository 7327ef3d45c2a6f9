package crmshell

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"mainstay/conf"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

func clusterForms() []form {
	geo := refusing("Mainstay does not generate booth.conf",
		"write /etc/booth/booth.conf on all sites, and run \"mainstay arbitrator\" on the arbitrator (see tickets.md in the manual)")
	return []form{
		{"cluster", "status", "", onFile((*Shell).showClusterStatus)},
		{"cluster", "health", "", func(s *Shell, ctx context.Context, _ crm.Arguments) error { return s.runNative(ctx, "doctor") }},
		{"cluster", "health hawk2|sles16 [OPTION…]", "", refusing("this check is specific to Hawk or SLES", "run \"cluster health\"")},
		{"cluster", "wait_for_startup [SECONDS]", "", (*Shell).awaitStartup},
		{"cluster", "run COMMAND [NODE…]", "", func(s *Shell, ctx context.Context, args crm.Arguments) error {
			return s.runOnNodes(ctx, args["NODE"], "sh", "-c", args.Get("COMMAND"))
		}},
		{"cluster", "copy FILE [NODE…]", "", func(s *Shell, ctx context.Context, args crm.Arguments) error {
			return s.copyToNodes(ctx, args.Get("FILE"), args["NODE"])
		}},
		{"cluster", "diff FILE [--checksum] [NODE…]", "", func(s *Shell, ctx context.Context, args crm.Arguments) error {
			return s.compareOnNodes(ctx, args.Get("FILE"), args["NODE"], args.Has("--checksum"))
		}},
		{"cluster", "init [OPTION…]", "", (*Shell).initCluster},
		{"cluster", "join [OPTION…]", "", (*Shell).joinCluster},
		{"cluster", "remove|delete [OPTION…]", "", (*Shell).removeFromCluster},
		{"cluster", "rename NAME", "", refusing("nodes with different cluster names cannot communicate, so a running cluster cannot be renamed",
			"run \"cluster stop --all\", \"corosync set totem.cluster_name NAME\", \"corosync push\" and \"cluster start --all\"")},
		{"cluster", "crash_test [OPTION…]", "", refusing("Mainstay does not inject faults into a live cluster",
			"simulate all faults with \"mainstay rehearse\", or fence a node with \"node fence NODE\"")},
		{"cluster", "geo_init|geo-init [OPTION…]", "", geo},
		{"cluster", "geo_join|geo-join [OPTION…]", "", geo},
		{"cluster", "geo_init_arbitrator|geo-init-arbitrator [OPTION…]", "", geo},

		{"script", "list|show|info|describe|verify|run|json [OPTION…]", "", refusing("cluster scripts are part of crmsh",
			"define resources with \"configure load update FILE\", and check the cluster with \"cluster health\"")},
		{"template", "new|list|load|edit|show|apply|delete [OPTION…]", "", refusing("configuration templates are part of crmsh",
			"write the statements to a file, and use \"configure load update FILE\"")},
	}
}

// showClusterStatus reports the daemon's state under the names of both services that it replaces.
func (s *Shell) showClusterStatus(ctx context.Context, f confFile, _ crm.Arguments) error {
	_, err := s.Client().Node(ctx)
	state := "active"
	if errors.Is(err, client.ErrNoDaemon) {
		state = "inactive"
	} else if err != nil {
		return err
	}
	file, _ := conf.Outline(f.text, f.path)
	totem, _ := file.Find(conf.Place{Path: "totem"})
	s.Printf("Name: %s\n\nServices:\n", totem.Get("cluster_name"))
	for _, service := range []string{"corosync", "pacemaker"} {
		s.Printf("%-16s %s (provided by %s)\n", service, state, face.Program)
	}
	if err != nil {
		return nil
	}
	failed := s.failed
	links, _ := s.readTool(ctx, "corosync-cfgtool", "-s") // a link that is down is in the text, and no failure
	s.failed = failed
	s.Printf("\n%s", links)
	return nil
}

// awaitStartup waits until the local daemon serves the CIB.
func (s *Shell) awaitStartup(ctx context.Context, args crm.Arguments) error {
	seconds, err := strconv.ParseFloat(cmp.Or(args.Get("SECONDS"), "10"), 64)
	if err != nil || !(seconds >= 0 && seconds < 1e9) {
		return face.Failf(face.Usage, "wait_for_startup: invalid timeout %q: expected seconds", args.Get("SECONDS"))
	}
	deadline := time.After(time.Duration(seconds * float64(time.Second)))
	for {
		_, err := s.CIB(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline:
			return face.Failf(face.Timeout, "timed out waiting for the cluster: %s", face.Describe(err))
		case <-time.After(200 * time.Millisecond):
		}
	}
}
