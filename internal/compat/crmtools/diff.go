package crmtools

import (
	"context"

	"mainstay/cib"
	"mainstay/internal/face"
)

// crmDiff is crm_diff: the difference between two documents, or a document after
// a difference.
func crmDiff(_ context.Context, env *face.Env, args []string) face.Code {
	var oldFile, oldText, newFile, newText string
	var patch, asCIB, unversioned, stdin bool
	f := newFlags(env, "compare two configurations, or apply a patch to one")
	f.StringVarP(&oldFile, "original", "o", "", "read the original XML from this file")
	f.StringVarP(&oldText, "original-string", "O", "", "use this string as the original XML")
	f.StringVarP(&newFile, "new", "n", "", "compare the original with the XML in this file")
	f.StringVarP(&newText, "new-string", "N", "", "compare the original with this XML string")
	f.FuncP("patch", "p", "apply the patch in this file to the original", func(name string) error {
		patch, newFile = true, name
		return nil
	})
	f.BoolVarP(&asCIB, "cib", "c", false, "treat the inputs as CIBs and include versions and a digest")
	f.BoolVarP(&unversioned, "no-version", "u", false, "omit versions from the patch")
	f.BoolVarP(&stdin, "stdin", "s", false, "")
	f.hide("stdin")
	if code, done := f.parse(args); done {
		return code
	}
	if patch && unversioned {
		env.Errorf("warning: -u/--no-version ignored with -p/--patch\n")
	} else if asCIB && unversioned {
		env.Errorf("error: -u/--no-version incompatible with -c/--cib\n")
		return face.Usage
	}
	first, second := fragment{"first", oldFile, oldText}, fragment{"second", newFile, newText}
	if stdin {
		first.prompt(env)
		second.prompt(env)
	}
	before, ok := first.read(env)
	if !ok {
		return face.BadData
	}
	after, ok := second.read(env)
	if !ok {
		return face.BadData
	}
	if patch {
		return applyPatch(env, before, after, asCIB)
	}
	if before.Name() != after.Name() {
		env.Errorf("The inputs have different root elements: <%s> and <%s>\n", before.Name(), after.Name())
		return face.BadData
	}
	d := cib.Diff(before, after)
	if !asCIB {
		d = cib.DiffOrdered(before, after, !unversioned)
	} else if d != nil { // where attributes only have another place nothing is to be told
		d = d.Drop(func(k *cib.Elem) bool {
			return k.Get("operation") == "modify" && len(k.Child("change-list").Kids()) == 0
		})
	}
	if d == nil {
		return face.OK
	}
	if asCIB {
		set := after.Get("crm_feature_set")
		if set == "" {
			set = cib.FeatureSet
		}
		d = d.With("digest", cib.VersionedDigest(after, set))
	}
	env.Printf("%s", document(d))
	return face.Error // as diff(1): they differ
}

// fragment is one of the two documents: a text, or else a file.
type fragment struct{ which, file, text string }

// prompt asks for the document on standard input, unless it was given as a text.
func (x *fragment) prompt(env *face.Env) {
	if x.text == "" {
		x.file = "-"
		env.Errorf("Input %s XML fragment:", x.which)
	}
}

// read parses the document, or says why it cannot.
func (x fragment) read(env *face.Env) (e *cib.Elem, ok bool) {
	doc := []byte(x.text)
	var err error
	if x.text == "" {
		doc, err = env.Input(x.file)
	}
	if err == nil {
		e, err = cib.Parse(doc)
	}
	if err != nil {
		env.Errorf("Could not parse the %s XML fragment\n  %v\n", x.which, err)
	}
	return e, err == nil
}

// applyPatch prints a document after a difference.
func applyPatch(env *face.Env, before, diff *cib.Elem, asCIB bool) face.Code {
	if !asCIB {
		diff = diff.Without("digest")
	}
	out, err := cib.Patch(before, diff)
	if err != nil {
		if from := diff.Path("version", "source"); asCIB && from != nil && cib.VersionOf(from).Compare(cib.VersionOf(before)) < 0 {
			env.Errorf("Could not apply patch: Update was older than existing configuration\n  %v\n", err)
			return face.Old
		}
		if diff.Name() == "diff" && diff.Get("format") != "2" {
			env.Errorf("Could not apply patch: Invalid argument\n  %v\n", err)
			return face.Software
		}
		text := "Application of update diff failed"
		if asCIB {
			text += ", requesting full refresh"
		}
		env.Errorf("Could not apply patch: %s\n  %v\n", text, err)
		return face.Error
	}
	env.Printf("%s", document(out))
	return face.OK
}
