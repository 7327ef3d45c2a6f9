package pcs

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"mainstay/conf"
)

var (
	deviceOptions = optionGroup{"quorum device", "quorum.device", "", []string{"sync_timeout", "timeout"}}
	modelOptions  = optionGroup{"model", "quorum.device.net", "", []string{"algorithm", "connect_timeout", "force_ip_version", "host",
		"keep_active_partition_tie_breaker", "port", "tie_breaker", "tls"}}
	heuristicsOptions = optionGroup{"heuristics", "quorum.device.heuristics", "", []string{"interval", "mode", "sync_timeout", "timeout"}}

	errNoDevice = errors.New("no quorum device is defined in this cluster")
)

func (f *clusterFile) deviceModel() string { return f.section(deviceOptions.path).Get("model") }

// allKeys returns the keys of a group's section, including those that no command sets.
func (f *clusterFile) allKeys(g optionGroup) []pair {
	var out []pair
	for _, k := range f.section(g.path).Keys {
		if k.Name != "model" {
			out = append(out, pair{k.Name, k.Value})
		}
	}
	return sorted(out)
}

func (f *clusterFile) deviceText() string {
	if f.deviceModel() == "" {
		return ""
	}
	return orElse(titled("", "Device", f.allKeys(deviceOptions)), "Device:\n") +
		strings.Replace(titled("  ", "Model", f.allKeys(modelOptions)), "Model:", "Model: "+f.deviceModel(), 1) +
		titled("  ", "Heuristics", f.allKeys(heuristicsOptions))
}

func (f *clusterFile) quorumText() string {
	return orElse(titled("", "Options", f.options(quorumOptions)), "Options:\n") + f.deviceText()
}

func (f *clusterFile) showQuorum([]string) error {
	f.print("%s", f.quorumText())
	return nil
}

func (f *clusterFile) updateQuorum(args []string) error {
	if len(args) == 0 {
		return usageError{"quorum update"}
	}
	if err := f.setOptions(quorumOptions, conf.Place{Path: "quorum"}, args); err != nil {
		return err
	}
	quorum := f.section("quorum")
	if quorum.Get("last_man_standing_window") != "" && orElse(quorum.Get("last_man_standing"), "0") == "0" {
		f.fault("If quorum option 'last_man_standing_window' is enabled, quorum option 'last_man_standing' must be enabled as well")
	}
	if slices.ContainsFunc(args, func(w string) bool { return strings.HasPrefix(w, "auto_tie_breaker=") }) {
		f.adjustTwoNode()
	}
	return nil
}

// adjustTwoNode sets two_node if the cluster has two nodes and no other way to break a tie.
func (f *clusterFile) adjustTwoNode() {
	v := ""
	if parsed, _ := conf.Parse(f.text, ""); len(f.nodes()) == 2 && f.deviceModel() == "" && !parsed.Quorum.AutoTieBreaker {
		v = "1"
	}
	f.setKey(conf.Place{Path: "quorum"}, "two_node", v)
}

func (f *clusterFile) addDevice(args []string) error {
	if f.deviceModel() != "" {
		return errors.New("quorum device is already defined")
	}
	at := slices.Index(args, "model")
	if at < 0 || at+1 == len(args) {
		return usageError{"quorum device add"}
	}
	if args[at+1] != "net" {
		return fmt.Errorf("'%s' is not a valid model value, use 'net'", args[at+1])
	}
	f.setKey(conf.Place{Path: deviceOptions.path}, "model", "net")
	if err := f.updateDevice(slices.Delete(slices.Clone(args), at+1, at+2)); err != nil {
		return err
	}
	f.adjustTwoNode()
	// A device that refuses the cluster would leave two nodes without two_node and without a third vote.
	if f.section(modelOptions.path).Get("tls") != "off" && !f.opt.has("corosync_conf") && !f.opt.has("force") {
		return errors.New("certificates cannot be fetched from the quorum device server, because there is no pcsd; nothing was changed\n" +
			"  remedy: run \"mainstay witness invite\" on the server and \"mainstay witness join TOKEN\" here; for corosync-qnetd, install the certificates on all nodes and use --force")
	}
	return nil
}

func (f *clusterFile) updateDevice(args []string) error {
	if f.deviceModel() == "" {
		return errNoDevice
	}
	if len(args) == 0 {
		return usageError{"quorum device update"}
	}
	head, parts := split(args, "model", "heuristics")
	if err := f.setGroups(append(parts, part{deviceOptions.keyword, head}), deviceOptions, modelOptions, heuristicsOptions); err != nil {
		return err
	}
	for _, name := range []string{"algorithm", "host"} {
		if f.section(modelOptions.path).Get(name) == "" && (name == "host" || !slices.ContainsFunc(f.allKeys(modelOptions), func(p pair) bool { return p.name == "fingerprint" })) {
			f.fault("required quorum device model option '%s' is missing", name)
		}
	}
	if slices.ContainsFunc(args, func(w string) bool { return strings.HasPrefix(w, "algorithm=") }) {
		votes := map[string]string{"ffsplit": "1"}[f.section(modelOptions.path).Get("algorithm")]
		f.setKey(conf.Place{Path: deviceOptions.path}, "votes", votes)
	}
	return nil
}

func (f *clusterFile) deleteDevice([]string) error {
	switch {
	case f.deviceModel() == "":
		return errNoDevice
	case f.opt.has("corosync_conf"):
		f.text = conf.RemoveDevice(f.text)
	default:
		f.effect = Own{Args: []string{"witness", "leave"}}
	}
	return nil
}

func (f *clusterFile) deleteHeuristics([]string) error {
	if f.deviceModel() == "" {
		return errNoDevice
	}
	f.text = conf.RemoveSection(f.text, conf.Place{Path: heuristicsOptions.path})
	return nil
}

// showDeviceStatus prints the device's settings and the votes, which include its own.
func (f *clusterFile) showDeviceStatus([]string) error {
	if f.deviceModel() == "" {
		return errNoDevice
	}
	f.print("%s\n", f.deviceText())
	return overview{f.shell}.quorumStatus(nil)
}

// unblockQuorum confirms that the missing nodes are off, and ends wait_for_all.
func (f *clusterFile) unblockQuorum([]string) error {
	r := f.call("corosync-cmapctl", "-g", "runtime.votequorum.wait_for_all_status")
	if r.Code != 0 {
		return fmt.Errorf("unable to check quorum status: %s", strings.TrimSpace(r.Err+r.Out))
	}
	if !strings.HasSuffix(strings.TrimSpace(r.Out), "= 1") {
		return errors.New("cluster is not waiting for nodes to establish quorum")
	}
	members, err := f.listMembers()
	if err != nil {
		return err
	}
	var missing []string
	for _, node := range f.nodes() {
		if !slices.Contains(members, nodeName(node)) {
			missing = append(missing, nodeName(node))
		}
	}
	if len(missing) == 0 {
		return errors.New("no unjoined nodes found")
	}
	if !f.opt.has("yes") && !f.opt.has("force") {
		return fmt.Errorf("If node(s) %s are not powered off or they do have access to shared resources, data corruption and/or cluster failure may occur, use --yes to override", quote(missing))
	}
	for _, name := range missing {
		if err := (nodes{f.shell}).confirm([]string{name}); err != nil {
			return err
		}
	}
	if err := f.told("corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1"); err != nil {
		return fmt.Errorf("unable to cancel waiting for nodes: %w", err)
	}
	f.warn("Quorum unblocked")
	return nil
}

// listMembers returns the nodes in this partition.
func (s *shell) listMembers() ([]string, error) {
	r := s.call("crm_node", "--partition")
	if r.Code != 0 {
		return nil, fmt.Errorf("unable to get the cluster membership: %s", strings.TrimSpace(r.Err+r.Out))
	}
	return strings.Fields(r.Out), nil
}
