package pcs

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"mainstay/conf"
)

// Host is implemented by a Cluster that runs on a cluster node.
type Host interface {
	// ReadClusterConfig returns the cluster's configuration file, in corosync.conf syntax.
	ReadClusterConfig() ([]byte, error)
	// ListSBDDevices returns the SBD disks in this node's settings.
	ListSBDDevices() ([]string, error)
	// NewUUID returns 32 random hexadecimal digits.
	NewUUID() string
}

// Reconfigure asks to change the cluster's configuration file on all nodes, or only the
// file Path. It must fail if the file no longer contains Before.
type Reconfigure struct{ Path, Before, After string }

func (Reconfigure) effect() {}

var errNoHost = errors.New("this command must run on a cluster node")

// clusterFile is a configuration file that a command reads or changes.
type clusterFile struct {
	*shell
	text []byte
}

// withClusterFile makes a command that works on the cluster's configuration file, or on
// the one that --corosync_conf names.
func withClusterFile(run func(*clusterFile, []string) error) func(*shell, []string) error {
	return func(s *shell, args []string) error {
		before, err := s.readClusterFile()
		if err != nil {
			return err
		}
		f := &clusterFile{s, before}
		if err := run(f, args); err != nil {
			return err
		}
		if err := s.verdict(); err != nil || string(f.text) == string(before) {
			return err
		}
		if err := f.reportNewProblems(before); err != nil {
			return err
		}
		s.effect = Reconfigure{Path: s.opt.get("corosync_conf"), Before: string(before), After: string(f.text)}
		return nil
	}
}

func (s *shell) readClusterFile() (text []byte, err error) {
	host, onHost := s.c.(Host)
	switch path := s.opt.get("corosync_conf"); {
	case path != "":
		text, err = s.c.File(path)
	case onHost:
		text, err = host.ReadClusterConfig()
	default:
		err = errNoHost
	}
	if err != nil {
		return nil, fmt.Errorf("Unable to read the cluster configuration: %w", err)
	}
	if _, problems := conf.Outline(text, "corosync.conf"); conf.Failed(problems) {
		return nil, fmt.Errorf("Unable to parse the cluster configuration: %v", problems[0])
	}
	return text, nil
}

// reportNewProblems reports the invalid and the ineffective settings that a command added.
func (f *clusterFile) reportNewProblems(before []byte) error {
	_, old := conf.Parse(before, "")
	_, problems := conf.Parse(f.text, "")
	for _, p := range problems {
		switch {
		case slices.ContainsFunc(old, func(o conf.Problem) bool { return o.Key == p.Key && o.Msg == p.Msg }):
		case p.Severity == conf.Error:
			f.fault("%s: %s", p.Key, p.Msg)
		default:
			f.warn("Warning: %s: %s", p.Key, p.Msg)
		}
	}
	return f.verdict()
}

func (f *clusterFile) outline() conf.Section {
	file, _ := conf.Outline(f.text, "") // readClusterFile has checked the syntax
	return file
}

func (f *clusterFile) section(path string) conf.Section {
	section, _ := f.outline().Find(conf.Place{Path: path})
	return section
}

// optionGroup is the options that follow one keyword of a command.
type optionGroup struct {
	keyword, path string
	prefix        string // of the keys in the file
	names         []string
}

var (
	transportOptions   = optionGroup{"transport", "totem", "", []string{"ip_version", "knet_pmtud_interval", "link_mode", "netmtu"}}
	compressionOptions = optionGroup{"compression", "totem", "knet_compression_", []string{"level", "model", "threshold"}}
	cryptoOptions      = optionGroup{"crypto", "totem", "crypto_", []string{"cipher", "hash", "model"}}
	totemOptions       = optionGroup{"totem", "totem", "", []string{"block_unlisted_ips", "consensus", "downcheck", "fail_recv_const", "heartbeat_failures_allowed",
		"hold", "join", "max_messages", "max_network_delay", "merge", "miss_count_const", "send_join", "seqno_unchanged_const", "token", "token_coefficient",
		"token_retransmit", "token_retransmits_before_loss_const", "window_size"}}
	quorumOptions = optionGroup{"quorum", "quorum", "", []string{"auto_tie_breaker", "last_man_standing", "last_man_standing_window", "wait_for_all"}}
	linkOptions   = optionGroup{"link", "totem.interface", "knet_", []string{"bindnetaddr", "broadcast", "link_priority", "linknumber", "mcastaddr", "mcastport",
		"ping_interval", "ping_precision", "ping_timeout", "pong_count", "transport", "ttl"}}
)

// key returns the name of an option in the file.
func (g optionGroup) key(name string) string {
	if slices.Contains([]string{"bindnetaddr", "broadcast", "linknumber", "mcastaddr", "mcastport", "ttl"}, name) {
		return name
	}
	return g.prefix + name
}

// read returns the options of the group that a section sets.
func (g optionGroup) read(section conf.Section) []pair {
	var out []pair
	for _, name := range g.names {
		if v := section.Get(g.key(name)); v != "" {
			out = append(out, pair{name, v})
		}
	}
	return out
}

func (f *clusterFile) options(g optionGroup) []pair { return g.read(f.section(g.path)) }

// setKey changes one key; an empty value removes it.
func (f *clusterFile) setKey(at conf.Place, name, v string) {
	if strings.ContainsAny(name+v, "{}\n\r") || strings.ContainsAny(name, ": \t#") {
		f.fault("'%s=%s' contains a character that the configuration file cannot hold", name, v)
		return
	}
	f.text = conf.SetKeyAt(f.text, at, name, v)
}

// setOptions applies NAME=VALUE words to the section at a place.
func (f *clusterFile) setOptions(g optionGroup, at conf.Place, words []string) error {
	ps, err := pairs(words)
	for _, p := range ps {
		isCommand := g.keyword == "heuristics" && strings.HasPrefix(p.name, "exec_") && !strings.Contains(p.name, ".")
		if !slices.Contains(g.names, p.name) && !isCommand {
			f.fault("invalid %s option '%s', allowed options are: %s", g.keyword, p.name, quote(g.names))
			continue
		}
		f.setKey(at, g.key(p.name), p.value)
	}
	return err
}

// setGroups applies the words after each group's keyword.
func (f *clusterFile) setGroups(parts []part, groups ...optionGroup) error {
	for _, p := range parts {
		g := groups[slices.IndexFunc(groups, func(g optionGroup) bool { return g.keyword == p.key })]
		if err := f.setOptions(g, conf.Place{Path: g.path}, p.words); err != nil {
			return err
		}
	}
	return nil
}

func corosyncCommands() []command {
	on := func(path, usage string, maxArgs int, options string, run func(*clusterFile, []string) error) command {
		return command{path: path, usage: usage, maxArgs: maxArgs, options: "corosync_conf " + options, run: withClusterFile(run), apart: true}
	}
	const remote = "request-timeout skip-offline"
	return []command{
		on("cluster config", "[show] [--output-format text|cmd|json] [--corosync_conf <path>]", 0, "output-format", (*clusterFile).showConfig),
		on("cluster config show", "-", 0, "output-format", (*clusterFile).showConfig),
		on("cluster config update", "[transport <options>] [compression <options>] [crypto <options>] [totem <options>] [--corosync_conf <path>]", unlimited, "", (*clusterFile).updateConfig),
		on("cluster config uuid generate", "[--corosync_conf <path>] [--force]", 0, "", (*clusterFile).generateUUID),
		on("cluster link add", "<node>=<address>... [options <link options>]", unlimited, remote, (*clusterFile).addLink),
		on("cluster link update", "<linknumber> [<node>=<address>...] [options <link options>]", unlimited, remote, (*clusterFile).updateLink),
		on("cluster link delete", "<linknumber>...", unlimited, remote, (*clusterFile).deleteLinks),
		on("cluster link remove", "<linknumber>...", unlimited, remote, (*clusterFile).deleteLinks),
		on("quorum", "[config]", 0, "", (*clusterFile).showQuorum),
		on("quorum config", "-", 0, "", (*clusterFile).showQuorum),
		replaced("cluster quorum", "quorum", withClusterFile((*clusterFile).showQuorum)),
		on("quorum update", "[auto_tie_breaker=[0|1]] [last_man_standing=[0|1]] [last_man_standing_window=[<ms>]] [wait_for_all=[0|1]]", unlimited, remote, (*clusterFile).updateQuorum),
		on("quorum device add", "[<generic options>] model net host=<host> algorithm=ffsplit|lms [<model options>] [heuristics <options>]", unlimited, remote, (*clusterFile).addDevice),
		on("quorum device update", "[<generic options>] [model <model options>] [heuristics <options>]", unlimited, remote, (*clusterFile).updateDevice),
		on("quorum device delete", "", 0, remote, (*clusterFile).deleteDevice),
		on("quorum device remove", "", 0, remote, (*clusterFile).deleteDevice),
		on("quorum device heuristics delete", "", 0, remote, (*clusterFile).deleteHeuristics),
		on("quorum device heuristics remove", "", 0, remote, (*clusterFile).deleteHeuristics),
		{path: "quorum device status", options: "full", usage: "[--full]", run: withClusterFile((*clusterFile).showDeviceStatus), apart: true},
		{path: "quorum unblock", options: "yes", usage: "[--yes]", run: withClusterFile((*clusterFile).unblockQuorum), apart: true},
	}
}

func (f *clusterFile) updateConfig(args []string) error {
	head, parts := split(args, "transport", "compression", "crypto", "totem")
	if len(head) > 0 {
		return unexpected(head[0])
	}
	return f.setGroups(parts, transportOptions, compressionOptions, cryptoOptions, totemOptions)
}

func (f *clusterFile) generateUUID([]string) error {
	host, ok := f.c.(Host)
	if !ok {
		return errNoHost
	}
	if f.section("totem").Get("cluster_uuid") != "" {
		f.doubt("Cluster UUID has already been set")
	}
	f.setKey(conf.Place{Path: "totem"}, "cluster_uuid", host.NewUUID())
	return nil
}

// maxLinks is the number of links that a cluster can have.
const maxLinks = 8

func addressKey(link string) string { return "ring" + link + "_addr" }

func nodeName(node conf.Section) string { return orElse(node.Get("name"), node.Get("ring0_addr")) }

func (f *clusterFile) nodes() []conf.Section { return f.outline().All("nodelist.node") }

// links returns the numbers of the links that are in use, and of the others.
func (f *clusterFile) links() (used, free []string) {
	for n := range maxLinks {
		link := strconv.Itoa(n)
		if slices.ContainsFunc(f.nodes(), func(node conf.Section) bool { return node.Get(addressKey(link)) != "" }) {
			used = append(used, link)
		} else {
			free = append(free, link)
		}
	}
	return used, free
}

// linkPlace returns the section with a link's options.
func (f *clusterFile) linkPlace(link string) conf.Place {
	for _, section := range f.outline().All(linkOptions.path) {
		if section.Get("ringnumber") == link {
			return conf.Place{Path: linkOptions.path, Key: "ringnumber", Value: link}
		}
	}
	return conf.Place{Path: linkOptions.path, Key: "linknumber", Value: link}
}

// setAddress sets or removes a node's address on a link.
func (f *clusterFile) setAddress(name, link, address string) {
	at := conf.Place{Path: "nodelist.node", Key: "name", Value: name}
	if _, found := f.outline().Find(at); !found {
		f.fault("Node '%s' does not appear to exist in configuration", name)
		return
	}
	f.setKey(at, addressKey(link), address)
}

// parseLink reads NODE=ADDRESS words and the words after "options".
func parseLink(args []string) (addresses []pair, options []string, err error) {
	head, parts := split(args, "options")
	for _, p := range parts {
		options = append(options, p.words...)
	}
	addresses, err = pairs(head)
	if i := slices.IndexFunc(addresses, func(p pair) bool { return p.value == "" }); i >= 0 {
		err = fmt.Errorf("Empty address set for node '%s'", addresses[i].name)
	}
	return addresses, options, err
}

func (f *clusterFile) addLink(args []string) error {
	addresses, options, err := parseLink(args)
	if err != nil {
		return err
	}
	_, free := f.links()
	if len(free) == 0 {
		return fmt.Errorf("Cannot add a link, because the cluster has %d links already", maxLinks)
	}
	link := free[0]
	for _, word := range options {
		if v, ok := strings.CutPrefix(word, "linknumber="); ok {
			link = v
		}
	}
	if !slices.Contains(free, link) {
		return fmt.Errorf("'%s' is not an unused link number, use %s", link, quote(free))
	}
	for _, node := range f.nodes() {
		if _, ok := value(addresses, nodeName(node)); !ok {
			f.fault("An address must be specified for node '%s'", nodeName(node))
		}
	}
	return f.setLink(link, addresses, options)
}

func (f *clusterFile) updateLink(args []string) error {
	if err := need(args, 2, -1, "cluster link update"); err != nil {
		return err
	}
	addresses, options, err := parseLink(args[1:])
	if err != nil {
		return err
	}
	if used, _ := f.links(); !slices.Contains(used, args[0]) {
		return fmt.Errorf("Cannot set options for non-existent link '%s', existing links: %s", args[0], quote(used))
	}
	if slices.ContainsFunc(options, func(w string) bool { return strings.HasPrefix(w, "linknumber=") }) {
		return errors.New("the number of a link cannot be changed")
	}
	if len(addresses) > 0 && !f.opt.has("corosync_conf") {
		return errors.New("change the addresses of a running cluster one node at a time, with \"mainstay node address NODE ADDRESS[,ADDRESS...]\"; or add a new link and remove this one")
	}
	return f.setLink(args[0], addresses, options)
}

func (f *clusterFile) setLink(link string, addresses []pair, options []string) error {
	for _, p := range addresses {
		f.setAddress(p.name, link, p.value)
	}
	return f.setOptions(linkOptions, f.linkPlace(link), options)
}

func (f *clusterFile) deleteLinks(args []string) error {
	if err := need(args, 1, -1, "cluster link delete"); err != nil {
		return err
	}
	for _, link := range args {
		switch used, _ := f.links(); {
		case !slices.Contains(used, link):
			return fmt.Errorf("Cannot remove non-existent link '%s', existing links: %s", link, quote(used))
		case len(used) == 1:
			return errors.New("Cannot remove all links, there must be at least 1 link defined")
		}
		for _, node := range f.nodes() {
			f.setAddress(nodeName(node), link, "")
		}
		f.text = conf.RemoveSection(f.text, f.linkPlace(link))
	}
	return nil
}

// transport returns the name of the transport.
func (f *clusterFile) transport() string { return orElse(f.section("totem").Get("transport"), "knet") }

// linkSettings returns the options of each link that has some.
func (f *clusterFile) linkSettings() map[string][]pair {
	out := map[string][]pair{}
	for _, section := range f.outline().All(linkOptions.path) {
		out[orElse(section.Get("linknumber")+section.Get("ringnumber"), "0")] = linkOptions.read(section)
	}
	return out
}

// addressesOf returns the addresses of a node, by link number.
func addressesOf(node conf.Section) []pair {
	var out []pair
	for n := range maxLinks {
		if v := node.Get(addressKey(strconv.Itoa(n))); v != "" {
			out = append(out, pair{strconv.Itoa(n), v})
		}
	}
	return out
}

func (f *clusterFile) showConfig([]string) error {
	return f.show(views{text: f.printing(f.configText), json: f.configJSON, cmd: f.exportConfig})
}

// titled returns options as lines of "NAME: VALUE" below a title, or "" if there are none.
func titled(indent, title string, ps []pair) string {
	if len(ps) == 0 {
		return ""
	}
	text := indent + title + ":\n"
	for _, p := range sorted(ps) {
		text += indent + "  " + p.name + ": " + p.value + "\n"
	}
	return text
}

func (f *clusterFile) configText() string {
	totem := f.section("totem")
	text := "Cluster Name: " + totem.Get("cluster_name") + "\n"
	if uuid := totem.Get("cluster_uuid"); uuid != "" {
		text += "Cluster UUID: " + uuid + "\n"
	}
	text += "Transport: " + f.transport() + "\nNodes:\n"
	for _, node := range f.nodes() {
		ps := []pair{{"nodeid", node.Get("nodeid")}}
		for _, p := range addressesOf(node) {
			ps = append(ps, pair{"Link " + p.name + " address", p.value})
		}
		text += titled("  ", nodeName(node), ps)
	}
	links := f.linkSettings()
	if len(links) > 0 {
		text += "Links:\n"
	}
	for _, link := range slices.Sorted(maps.Keys(links)) {
		text += titled("  ", "Link "+link, links[link])
	}
	for _, g := range []optionGroup{transportOptions, compressionOptions, cryptoOptions, totemOptions, quorumOptions} {
		text += titled("", strings.ToUpper(g.keyword[:1])+g.keyword[1:]+" Options", f.options(g))
	}
	return text + f.deviceText()
}

func pairsJSON(ps []pair) object {
	out := object{}
	for _, p := range ps {
		out[p.name] = p.value
	}
	return out
}

// nullIfEmpty returns a string as an optional JSON value.
func nullIfEmpty(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func (f *clusterFile) configJSON() any {
	totem := f.section("totem")
	links, nodes := object{}, []object{}
	for link, ps := range f.linkSettings() {
		links[link] = pairsJSON(ps)
	}
	for _, node := range f.nodes() {
		addresses := []object{}
		for _, p := range addressesOf(node) {
			kind := "FQDN"
			if ip, err := netip.ParseAddr(p.value); err == nil {
				kind = map[bool]string{true: "IPv4", false: "IPv6"}[ip.Is4()]
			}
			addresses = append(addresses, object{"addr": p.value, "link": p.name, "type": kind})
		}
		nodes = append(nodes, object{"name": nodeName(node), "nodeid": node.Get("nodeid"), "addrs": addresses})
	}
	out := object{"cluster_name": totem.Get("cluster_name"), "cluster_uuid": nullIfEmpty(totem.Get("cluster_uuid")), "transport": strings.ToUpper(f.transport()),
		"nodes": nodes, "links_options": links, "quorum_device": nil}
	for _, g := range []optionGroup{transportOptions, compressionOptions, cryptoOptions, totemOptions, quorumOptions} {
		out[g.keyword+"_options"] = pairsJSON(f.options(g))
	}
	if model := f.deviceModel(); model != "" {
		out["quorum_device"] = object{"model": model, "generic_options": pairsJSON(f.allKeys(deviceOptions)),
			"model_options": pairsJSON(f.allKeys(modelOptions)), "heuristics_options": pairsJSON(f.allKeys(heuristicsOptions))}
	}
	return out
}

func (f *clusterFile) exportConfig() []string {
	var lines []string
	for _, node := range f.nodes() {
		words := []string{nodeName(node)}
		for _, p := range addressesOf(node) {
			words = append(words, "addr="+p.value)
		}
		lines = append(lines, shellQuote(words...))
	}
	lines = append(lines, "transport "+f.transport(), shellPairs(f.options(transportOptions)))
	links := f.linkSettings()
	for _, link := range slices.Sorted(maps.Keys(links)) {
		lines = append(lines, labelled("link", shellPairs(links[link])))
	}
	for _, g := range []optionGroup{compressionOptions, cryptoOptions, totemOptions, quorumOptions} {
		lines = append(lines, labelled(g.keyword, shellPairs(f.options(g))))
	}
	totem := f.section("totem")
	if totem.Get("cluster_uuid") == "" {
		lines = append(lines, "--no-cluster-uuid")
	}
	if f.deviceModel() != "" {
		f.warn("Warning: the quorum device is omitted, because \"pcs cluster setup\" cannot add one")
	}
	return []string{continued("pcs cluster setup "+shellQuote(totem.Get("cluster_name")), lines...)}
}
