// Package option is the registry of cluster options and meta-attributes: their names,
// aliases, types, defaults and help. Validation, completion, daemon metadata and the
// reference manual are generated from it.
//
// An option is read through its typed key, which applies aliases and the default:
//
//	option.FencingEnabled.Get(cib.Options(root, now))
//
// The package knows no XML, so that package cib can validate against it. Package
// cib/resolve computes the values that apply to a resource.
package option

import (
	"cmp"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Type is the type of an option's value.
type Type int

// The value types.
const (
	TypeText Type = iota
	TypeBool
	TypeInt
	TypeScore    // an integer or ±INFINITY
	TypeDuration // see ParseDuration
	TypePercent  // an integer with or without %
	TypeChoice   // one of Spec.Choices, in any case
)

// Daemons is a set of Pacemaker daemons, whose metadata crmsh and pcs query for options.
type Daemons uint8

// The daemons that have cluster options.
const (
	Based Daemons = 1 << iota
	Controld
	Schedulerd
)

// Spec describes one option.
type Spec struct {
	Name     string // as of Pacemaker 3.0.2; it takes precedence over the two below
	Alias    string // its name in Pacemaker 2, if that differs
	Former   string // its name in Pacemaker 1, which a schema upgrade replaces
	Type     Type
	Choices  []string
	Synonyms map[string]string // maps deprecated choices to current ones
	Default  string            // empty if there is none or it depends on the context
	Help     string            // empty if the option is accepted but has no effect
	Daemons  Daemons           // those that list it in Pacemaker 2.1, whose tools we emulate
	Hidden   bool              // obsolete or internal, and left out of the manual

	Collections bool // a meta-attribute that applies only to groups or clones
}

// Names lists the option's names, highest precedence first.
func (s Spec) Names() []string {
	return slices.DeleteFunc([]string{s.Name, s.Alias, s.Former}, func(n string) bool { return n == "" })
}

// ShellName is the name that every version of crmsh and pcs accepts.
func (s Spec) ShellName() string { return cmp.Or(s.Alias, s.Name) }

// Lookup returns the name under which the option takes effect, and its unparsed value.
func (s *Spec) Lookup(values map[string]string) (name, value string, ok bool) {
	for _, name := range [...]string{s.Name, s.Alias, s.Former} {
		if name == "" {
			continue
		}
		if value, ok := values[name]; ok {
			return name, value, true
		}
	}
	return "", "", false
}

// Normalize validates a value and returns a form in which equivalent spellings are equal.
func (s *Spec) Normalize(value string) (string, error) {
	switch s.Type {
	case TypeBool:
		b, err := ParseBool(value)
		return strconv.FormatBool(b), err
	case TypeScore, TypeInt:
		n, err := ParseScore(value)
		if err != nil && s.Type == TypeInt {
			err = valueError{value, "an integer"}
		}
		return FormatScore(n), err
	case TypeDuration:
		d, err := ParseDuration(value)
		return d.String(), err
	case TypePercent:
		n, err := strconv.Atoi(strings.TrimSuffix(value, "%"))
		if err != nil {
			return "", valueError{value, "a percentage"}
		}
		return strconv.Itoa(n) + "%", nil
	case TypeChoice:
		for _, c := range s.Choices {
			if strings.EqualFold(c, value) {
				return cmp.Or(s.Synonyms[c], c), nil
			}
		}
		return "", valueError{value, "one of " + strings.Join(s.Choices, ", ")}
	}
	return value, nil
}

// Scope is the kind of object that an option is set on.
type Scope int

// The scopes.
const (
	Cluster   Scope = iota // crm_config
	Resource               // meta-attributes of resources, and rsc_defaults
	Operation              // attributes of operations, and op_defaults
)

type table struct {
	specs  []Spec
	byName map[string]*Spec
}

var registry = sync.OnceValue(func() []table {
	tables := []table{
		Cluster:   {specs: slices.Concat(controllerOptions(), fencingOptions(), schedulerOptions(), obsoleteOptions())},
		Resource:  {specs: slices.Concat(resourceAttributes(), collectionAttributes(), obsoleteAttributes())},
		Operation: {specs: operationAttributes()},
	}
	for i := range tables {
		t := &tables[i]
		t.byName = map[string]*Spec{}
		for j, s := range t.specs {
			for _, name := range s.Names() {
				t.byName[name] = &t.specs[j]
			}
		}
	}
	return tables
})

// All iterates over the options of the scope.
func (s Scope) All() iter.Seq[Spec] { return slices.Values(registry()[s].specs) }

// Documented lists the options that are not hidden, sorted by ShellName.
func (s Scope) Documented() []Spec {
	all := slices.SortedFunc(s.All(), func(a, b Spec) int { return cmp.Compare(a.ShellName(), b.ShellName()) })
	return slices.DeleteFunc(all, func(o Spec) bool { return o.Hidden })
}

// Find looks up an option by any of its names. Users may store values under names of
// their own; for those it returns false and a text option without a default.
func (s Scope) Find(name string) (Spec, bool) {
	if spec := registry()[s].byName[name]; spec != nil {
		return *spec, true
	}
	return Spec{Name: name}, false
}

// hidden declares obsolete or internal options of one type.
func hidden(t Type, names ...string) []Spec {
	specs := make([]Spec, len(names))
	for i, name := range names {
		specs[i] = Spec{Name: name, Type: t, Hidden: true}
	}
	return specs
}
