package blueprint

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Ledger records, by path, what apply last wrote on one node. It distinguishes an edit by hand from a
// change of the description, and lets apply undo a setting that was deleted from the description.
type Ledger map[string]LedgerEntry

// LedgerEntry is the record of one file. Its maps are indexed by the names of options.
type LedgerEntry struct {
	// Written has digests of the managed values. While a file is being changed, there are two.
	Written map[string][]string `json:"written,omitempty"`
	Custom  map[string]undo     `json:"custom,omitempty"`
	Reads   []string            `json:"reads,omitempty"` // resources that read the custom values
}

// undo is what it takes to remove a Custom.
type undo struct {
	Section  string  `json:"section,omitempty"`
	Key      string  `json:"key,omitempty"`
	Item     string  `json:"item,omitempty"`
	Secret   bool    `json:"secret,omitempty"`
	Previous *string `json:"previous,omitempty"` // the value that it replaced
}

// wholeText takes the place of an option's name for a file that is not edited by key.
const wholeText = "the text"

func nameOption(section, key, item string) string {
	if section != "DEFAULT" {
		section = strings.ToLower(section)
	}
	return strings.TrimSpace(strings.TrimPrefix("["+section+"] "+plainKey(key)+" "+item, "[]"))
}

// listValues returns the values of an INI file by the names of options. Each item of a list is an option.
func listValues(text string) map[string]string {
	f, values := readINI(text), map[string]string{}
	for i, l := range f.lines {
		if l.kind != entry {
			continue
		}
		if syntax, isList := findListSyntax(l.key); !isList {
			values[nameOption(l.section, l.key, "")] = f.value(i)
		} else if i == f.find(l.section, l.key) {
			for _, item := range syntax.split(f.value(i)) {
				values[nameOption(l.section, l.key, syntax.name(item))] = item
			}
		}
	}
	return values
}

func digestValue(value string) string {
	sum := sha256.Sum256([]byte(strings.TrimSpace(strings.ReplaceAll(value, "\r", ""))))
	return fmt.Sprintf("%x", sum[:8])
}

// Complete adds the files that the description no longer mentions, but in which something must be undone.
func (l Ledger) Complete(files []File) []File {
	for _, path := range slices.Sorted(maps.Keys(l)) {
		switch {
		case slices.ContainsFunc(files, func(f File) bool { return f.Path == path }):
		case path == ProviderScript:
			files = append(files, newProviderScript(nil, false).toFile())
		case len(l[path].Custom) > 0:
			f := newCustomFile(path, "")
			f.Optional = true
			files = append(files, f)
		}
	}
	return files
}

// Revision is the change of one file, including the operator's own settings.
type Revision struct {
	File File
	Want string

	// Edited lists the managed values that were changed by hand, and that Want reverts. Replaced lists
	// the values of unknown origin that Want changes. Neither contains a secret.
	Edited, Replaced []string
	// During is the file's record until it has been written, and After from then on.
	During, After LedgerEntry

	have   string
	before LedgerEntry
}

// Revise works out a file's new text. unrecorded says that a release without a ledger configured the node.
func (l Ledger) Revise(f File, have string, unrecorded bool) (Revision, error) {
	r := Revision{File: f, have: have, before: l[f.Path],
		After: LedgerEntry{Written: map[string][]string{}, Custom: map[string]undo{}}}
	if err := f.checkCustom(); err != nil {
		return r, err
	}
	if len(f.custom) > 0 {
		r.After.Reads = f.Reads
	}
	if len(r.before.Reads) > 0 {
		r.File.Reads = slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.Reads, r.before.Reads))))
	}
	if len(f.custom) > 0 && f.custom[0].Key == "" {
		r.replaceText(f.custom[len(f.custom)-1].Value)
	} else if err := r.editText(); err != nil {
		return r, err
	}
	r.During = LedgerEntry{Written: map[string][]string{}, Custom: map[string]undo{}, Reads: r.File.Reads}
	maps.Copy(r.During.Custom, r.before.Custom)
	maps.Copy(r.During.Custom, r.After.Custom)
	r.compareValues(unrecorded)
	return r, nil
}

// replaceText installs a whole file of the operator.
func (r *Revision) replaceText(text string) {
	u, known := r.before.Custom[wholeText]
	if !known && r.have != "" && r.have != text {
		u.Previous = new(r.have)
	}
	r.Want, r.File.Secret, r.After.Custom[wholeText] = text, true, u
}

// editText undoes the operator's deleted entries, generates the file, and applies the current entries.
func (r *Revision) editText() error {
	f, base := r.File, r.have
	if u, ok := r.before.Custom[wholeText]; ok {
		base, r.File.Secret = *cmp.Or(u.Previous, new("")), true
		r.File.Obsolete = len(f.custom) == 0 && f.Text(base) == ""
	}
	if len(f.custom)+len(r.before.Custom) == 0 {
		r.Want = f.Text(base)
		return nil
	}
	parsed := readINI(base)
	dropPlaceholderMapping(parsed, f.custom)
	settings := r.adoptCustom(listValues(parsed.String()))
	for _, name := range slices.Sorted(maps.Keys(r.before.Custom)) {
		if _, stays := r.After.Custom[name]; !stays && name != wholeText {
			r.before.Custom[name].applyTo(parsed, f.between)
		}
	}
	if err := r.checkMappings(parsed, settings); err != nil {
		return err
	}
	parsed = readINI(f.Text(parsed.String()))
	parsed.apply(f.between, omitAllowedFlatNetworks(parsed, settings))
	r.Want = parsed.String()
	if f.between != "" && len(f.custom) > 0 {
		if maps.Equal(listValues(r.have), listValues(r.Want)) {
			r.Want = r.have // a line that the generator removes and the operator sets would move
		}
		return f.CheckChange(r.Want) // the operator's settings must not change a protected key either
	}
	return nil
}

// adoptCustom records how to undo the operator's settings, and returns them.
func (r *Revision) adoptCustom(have map[string]string) (settings []setting) {
	for _, c := range r.File.custom {
		for _, s := range c.toSettings() {
			name := nameOption(s.section, s.key, s.item)
			u := undo{Section: s.section, Key: s.key, Item: s.item, Secret: c.Secret}
			if earlier, known := r.before.Custom[name]; known {
				u.Previous = earlier.Previous
			} else if value, ok := have[name]; ok && (value != s.value || s.item != "") {
				u.Previous = &value
			}
			r.After.Custom[name], settings = u, append(settings, s)
		}
	}
	return settings
}

func (u undo) applyTo(f *ini, between string) {
	s := setting{section: u.Section, key: u.Key, item: u.Item,
		value: *cmp.Or(u.Previous, new("")), gone: u.Previous == nil}
	s.value = strings.ReplaceAll(s.value, "\n", f.end+"  ") // continuation lines
	f.apply(between, []setting{s})
	if list, _ := f.get(u.Section, u.Key); u.Item != "" && list == "" && u.Key != flatNetworks {
		f.drop(u.Section, u.Key)
	}
}

// listManaged returns the values in a version of the file that the ledger can protect. It omits keys and
// certificates, which the cluster also replaces.
func (r *Revision) listManaged(text string) map[string]string {
	_, supplied := r.During.Custom[wholeText]
	_, part, marked := strings.Cut(text, blockBegins)
	switch {
	case text == "":
	case supplied || strings.Contains(r.Want, strings.TrimSpace(generated)) && r.File.between == "":
		return map[string]string{wholeText: text}
	case r.File.between != "":
		return listValues(text)
	case marked:
		part, _, _ = strings.Cut(part, blockEnds)
		return map[string]string{wholeText: part}
	}
	return nil
}

// compareValues records the managed values, and finds those that apply did not write but would change.
func (r *Revision) compareValues(unrecorded bool) {
	have, want, initial := r.listManaged(r.have), r.listManaged(r.Want), r.listManaged(r.File.Text(""))
	for name, value := range want {
		_, custom := r.After.Custom[name]
		digest := digestValue(value)
		if custom || initial[name] == value || have[name] != value || slices.Contains(r.before.Written[name], digest) {
			r.After.Written[name], r.During.Written[name] = []string{digest}, []string{digest}
		}
	}
	if _, supplied := r.before.Custom[wholeText]; supplied && len(r.File.custom) == 0 {
		delete(r.After.Written, wholeText)
	}
	for _, name := range slices.Sorted(maps.Keys(have)) {
		digest, written := digestValue(have[name]), r.before.Written[name]
		if strings.TrimSpace(have[name]) == "" || digest == digestValue(want[name]) {
			continue
		}
		r.During.Written[name] = append(r.During.Written[name], digest)
		_, custom := r.After.Custom[name]
		switch {
		case slices.Contains(written, digest):
		case custom && !slices.Contains(written, digestValue(want[name])): // the description has the newer wish
			r.Replaced = append(r.Replaced, r.describe(name, have[name]))
		case len(written) > 0 || unrecorded && differsFromFirstRelease(name, have[name]):
			r.Edited = append(r.Edited, r.describe(name, have[name]))
		case name == wholeText:
			if unrecorded {
				r.Replaced = append(r.Replaced, r.listLostLines()...)
			}
		case unrecorded || len(r.before.Written) > 0 || strings.Contains(name, bridgeMappings):
			r.Replaced = append(r.Replaced, r.describe(name, have[name]))
		}
	}
}

// listLostLines numbers the lines that the new text lacks, or has less often. It does not quote them,
// because a password can be anywhere in them.
func (r *Revision) listLostLines() (lost []string) {
	left := map[string]int{}
	for line := range strings.Lines(firstReleaseLines + r.Want) {
		left[strings.TrimSpace(line)]++
	}
	for i, line := range strings.Split(r.have, "\n") {
		line = strings.TrimSpace(line)
		if left[line]--; left[line] < 0 && line != "" {
			lost = append(lost, fmt.Sprintf("line %d", i+1))
		}
	}
	return lost
}

func (r *Revision) describe(name, value string) string {
	if name == wholeText || r.File.Secret || r.During.Custom[name].Secret || strings.HasSuffix(name, " "+value) {
		return name
	}
	if item, rest, _ := strings.Cut(value, "="); strings.HasSuffix(name, " "+item) {
		value = rest
	}
	// Hide would take the colon of a section such as [filter:authtoken] for the end of the key.
	start := strings.IndexByte(name, ']') + 1
	return name[:start] + Secrets{}.Hide(name[start:]+" = "+value)
}

// HasSecrets reports whether the description puts a secret value in the file.
func (r Revision) HasSecrets() bool {
	return slices.ContainsFunc(r.File.custom, func(c Custom) bool { return c.Secret })
}

// Conceal returns the current and the new text without the description's secret values.
func (r Revision) Conceal() (have, want string) {
	before, after := readINI(r.have), readINI(r.Want)
	for name, u := range r.During.Custom { //order: each replaces only its own value
		if !u.Secret && !r.before.Custom[name].Secret {
			continue
		}
		old, had := before.get(u.Section, u.Key)
		if had {
			before.set(u.Section, u.Key, hidden, "")
		}
		if value, has := after.get(u.Section, u.Key); has && had && value != old {
			after.set(u.Section, u.Key, hidden+" (changed)", "")
		} else if has {
			after.set(u.Section, u.Key, hidden, "")
		}
	}
	return before.String(), after.String()
}

// IsGenerated reports whether a text has one of the comments with which apply marks its work.
func IsGenerated(text string) bool { return strings.Contains(text, `by "mainstay openstack apply"`) }

// firstReleaseLines were generated by 0.1.0, and have changed since.
const firstReleaseLines = "default-server check inter 1s fall 2 rise 2 on-marked-down shutdown-sessions\n"

// firstRelease has the tunable values that 0.1.0, which kept no ledger, wrote for every description.
const firstRelease = `cluster_partition_handling = pause_minority
net_ticktime = 10
[mysqld]
binlog_format = ROW
character_set_server = utf8mb4
idle_transaction_timeout = 30
max_connections = 4096
skip_name_resolve = ON
tcp_keepalive_interval = 1
tcp_keepalive_probes = 5
tcp_keepalive_time = 5
wsrep_cluster_name = openstack
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = evs.keepalive_period=PT0.2S; evs.inactive_check_period=PT0.1S; evs.suspect_timeout=PT1S;
  evs.join_retrans_period=PT0.2S; evs.inactive_timeout=PT5S
wsrep_sst_method = rsync
[agent]
l2_population = true
[cache]
backend = oslo_cache.memcache_pool
enabled = true
expiration_time = 5
memcache_dead_retry = 30
memcache_pool_flush_on_reconnect = true
memcache_socket_timeout = 0.1
[database]
max_retries = -1
[keystone_authtoken]
service_token_roles_required = true
[ml2_type_geneve]
max_header_size = 38
[ovn]
ovn_metadata_enabled = true
[scheduler]
discover_hosts_in_cells_interval = 300
[token]
provider = fernet
`

// differsFromFirstRelease reports whether 0.1.0 certainly did not write a value.
func differsFromFirstRelease(name, value string) bool {
	written, known := listValues(firstRelease)[name]
	return (known || strings.Contains(name, providerOptionsKey)) && !strings.EqualFold(written, value)
}
