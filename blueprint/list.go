package blueprint

import (
	"slices"
	"strings"
)

const providerOptionsKey = "wsrep_provider_options"

// listSyntax is the format of an option whose items the operator and the cloud share.
type listSyntax struct {
	separator string
	assign    string // follows the name of an item that has a value; "" if items have none
}

// findListSyntax reports whether an option is merged by item. Lists of the cloud's members are not.
func findListSyntax(key string) (listSyntax, bool) {
	switch plainKey(key) {
	case providerOptionsKey:
		return listSyntax{"; ", "="}, true
	case "bridge_mappings", "physical_network_mtus":
		return listSyntax{",", ":"}, true
	case "mechanism_drivers", "type_drivers", "tenant_network_types", "service_plugins", "enabled_backends",
		"flat_networks", "network_vlan_ranges":
		return listSyntax{separator: ","}, true
	}
	return listSyntax{}, false
}

// unwrapList separates a list from its quotes and from a comment after it.
func unwrapList(value string) (before, list, after string) {
	if value != "" && (value[0] == '"' || value[0] == '\'') {
		if end := strings.IndexByte(value[1:], value[0]); end >= 0 {
			return value[:1], value[1 : end+1], value[end+1:]
		}
	}
	list, _, _ = strings.Cut(value, "#")
	list = strings.TrimRight(list, " \t")
	return "", list, value[len(list):]
}

// split returns the items of a list, without optional white space.
func (l listSyntax) split(value string) (items []string) {
	_, list, _ := unwrapList(value)
	for item := range strings.SplitSeq(list, l.separator[:1]) {
		if name, rest, found := strings.Cut(item, l.assign); found && l.assign != "" {
			item = strings.TrimSpace(name) + l.assign + strings.TrimSpace(rest)
		}
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// name returns the part of an item that identifies it.
func (l listSyntax) name(item string) string {
	if l.assign != "" {
		item, _, _ = strings.Cut(item, l.assign)
	}
	return item
}

// listItems returns settings that each add one item to a list, or replace the item of the same name.
// The key must have a listSyntax. unset and removed apply to the items.
func listItems(section, key string, items ...string) (out []setting) {
	syntax, _ := findListSyntax(key)
	for _, item := range items {
		out = append(out, setting{section: section, key: key, item: syntax.name(item), value: item})
	}
	return out
}

// providerOptions sets options of Galera, each given as NAME=VALUE, and keeps all others.
func providerOptions(options ...string) []setting {
	return listItems("mysqld", providerOptionsKey, options...)
}

// mergeItem applies a setting of one item.
func (f *ini) mergeItem(s setting, between string) {
	syntax, _ := findListSyntax(s.key)
	value, _ := f.get(s.section, s.key)
	have := syntax.split(value)
	matches := func(item string) bool { return syntax.name(item) == s.item }
	want := slices.DeleteFunc(slices.Clone(have), matches)
	switch i := slices.IndexFunc(have, matches); {
	case s.gone:
	case i < 0:
		want = append(want, s.value)
	case s.keep:
		return
	default:
		want = slices.Insert(want, i, s.value)
	}
	if !slices.Equal(have, want) {
		before, _, after := unwrapList(value)
		f.set(s.section, s.key, before+strings.Join(want, syntax.separator)+after, between)
	}
}
