package resources

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/api/failure"
	"mainstay/internal/text/redact"
)

// storedSecret is the value of a parameter whose real value is kept outside the CIB.
const storedSecret = "lrm://"

// Settings are values for a resource. An empty value removes its name.
type Settings struct {
	Params, Meta []cib.Attr
	Operations   []Operation
}

// Operation names an operation and some of its options.
type Operation struct {
	Name    string
	Options []cib.Attr
}

// ParseSettings reads NAME=VALUE words, and operations such as "monitor interval=5s".
func ParseSettings(params, meta, operations []string) (s Settings, err error) {
	if s.Params, err = parsePairs(params); err != nil {
		return s, err
	}
	for _, text := range operations {
		words := strings.Fields(text)
		if len(words) < 2 || sanitizeID(words[0]) != words[0] {
			return s, failure.Newf(failure.Usage, "invalid operation %q", text).
				WithRemedy("quote its name and options together: --op 'monitor interval=10s'")
		}
		options, err := parsePairs(words[1:])
		if err = cmp.Or(err, checkOperationOptions(options)); err != nil {
			return s, err
		}
		s.Operations = append(s.Operations, Operation{words[0], options})
	}
	s.Meta, err = parsePairs(meta)
	return s, err
}

func checkOperationOptions(options []cib.Attr) error {
	known, _ := cib.Allowed("op")
	known = slices.DeleteFunc(known, func(name string) bool { return name == "id" || name == "name" })
	for _, o := range options {
		if !slices.Contains(known, o.Name) {
			return failure.Newf(failure.Usage, "an operation has no option %s", o.Name).
				WithRemedy("use %s", cmp.Or(cib.Nearest(o.Name, known), strings.Join(known, ", ")))
		}
	}
	return nil
}

func parsePairs(words []string) (pairs []cib.Attr, _ error) {
	validName := regexp.MustCompile(`^([\w.-]+:)?\w[\w.-]*$`)
	isUnstorable := func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }
	for _, word := range words {
		name, value, ok := strings.Cut(word, "=")
		switch {
		case !ok || !validName.MatchString(name):
			return nil, failure.Newf(failure.Usage, "invalid setting %q: expected NAME=VALUE", name).
				WithRemedy("give operations as --op 'monitor interval=10s', and meta-attributes as --meta NAME=VALUE")
		case hasName(pairs, name):
			return nil, failure.Newf(failure.Usage, "%s is given twice", name)
		case !utf8.ValidString(value) || strings.ContainsFunc(value, isUnstorable):
			return nil, failure.Newf(failure.Usage, "the value of %s has a control character or invalid UTF-8", name)
		case strings.Contains(value, redact.Mask):
			return nil, failure.Newf(failure.Usage, "the value of %s is masked", name).
				WithRemedy("\"mainstay resource show --show-secrets\" prints the real value")
		}
		pairs = append(pairs, cib.Attr{Name: name, Value: value})
	}
	return pairs, nil
}

func hasName(pairs []cib.Attr, name string) bool {
	return slices.ContainsFunc(pairs, func(p cib.Attr) bool { return p.Name == name })
}

func override(defaults, pairs []cib.Attr) []cib.Attr {
	kept := slices.DeleteFunc(slices.Clone(defaults), func(p cib.Attr) bool { return hasName(pairs, p.Name) })
	return append(kept, pairs...)
}

// Set returns root with other settings of a resource. A clone passes parameters and operations on to
// its primitive.
func Set(root *cib.Elem, id string, s Settings) (*cib.Elem, error) {
	p, err := needExactly(root, id)
	if err != nil {
		return nil, err
	}
	if root, err = setPairs(root, id, intent.Meta, s.Meta); err != nil || len(s.Params)+len(s.Operations) == 0 {
		return root, err
	}
	members := listPrimitives(p.Elem)
	if len(members) != 1 {
		return nil, failure.Newf(failure.Usage, "%s is a %s, and has no parameters or operations", id, p.Elem.Name()).
			WithRemedy("name one of its members: %s", strings.Join(members, ", "))
	}
	if root, err = setPairs(root, members[0], intent.Params, s.Params); err != nil {
		return nil, err
	}
	p = intent.Resource(root, members[0])
	e, err := collectIDs(root).setOperations(p.Elem, s.Operations)
	if err != nil {
		return nil, err
	}
	return p.Set(e), nil
}

func setPairs(root *cib.Elem, id string, kind intent.Kind, pairs []cib.Attr) (_ *cib.Elem, err error) {
	for _, pair := range pairs {
		p := intent.Resource(root, id)
		holder := intent.OfResource(p, kind)
		old, exists := holder.Get(pair.Name)
		_, unique := holder.Only(pair.Name)
		edit := holder.Set(pair.Name, pair.Value)
		switch {
		case strings.Contains(pair.Name, ":"):
			return nil, failure.Newf(failure.Usage, "invalid name %q", pair.Name).
				WithRemedy("to change one node's fence device, name that device")
		case exists && (!unique || p.Elem.ChildID(string(kind), old.SetID).Child("rule") != nil):
			return nil, needEditor(id, "%s of %s has several values, or depends on a rule", pair.Name, id)
		case old.Value == storedSecret && pair.Value != storedSecret:
			return nil, failure.Newf(failure.Unsafe, "%s of %s is a secret outside the CIB", pair.Name, id).
				WithRemedy("use \"cibsecret set %s %s VALUE\" or \"cibsecret delete %[1]s %[2]s\"", id, pair.Name)
		case pair.Value == "" && !exists:
			return nil, failure.Newf(failure.NotFound, "%s does not set %s", id, pair.Name).
				WithRemedy("see its settings with \"mainstay resource show %s\"", id)
		case pair.Value == "":
			edit, _ = holder.Unset(pair.Name)
		}
		if root, err = cib.Apply(root, edit.Edits); err != nil {
			return nil, err
		}
		if kind == intent.Params && pair.Value != "" && pair.Value != "#default" &&
			resolve.AsWritten(root).Resource(id).Params(nil)[pair.Name] != pair.Value {
			return nil, needEditor(id, "%s takes %s from another resource's parameters", id, pair.Name)
		}
	}
	return root, nil
}

func needEditor(id, format string, args ...any) error {
	return failure.Newf(failure.Invalid, format, args...).WithRemedy("use \"mainstay configure edit %s\"", id)
}

// needExactly refuses the ID of a clone instance, because a change would reach all instances.
func needExactly(root *cib.Elem, id string) (*cib.Place, error) {
	p, err := intent.NeedResource(root, id)
	if err == nil && p.Elem.ID() != id {
		return nil, failure.Newf(failure.Usage, "%s is only one instance", id).
			WithRemedy("specify %s for all instances", p.Elem.ID())
	}
	return p, err
}

func listPrimitives(e *cib.Elem) (ids []string) {
	e.Walk(func(x *cib.Elem) bool {
		if x.Name() == "primitive" {
			ids = append(ids, x.ID())
		}
		return true
	})
	return ids
}
