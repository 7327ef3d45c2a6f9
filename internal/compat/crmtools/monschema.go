package crmtools

import (
	"cmp"
	"path/filepath"
	"regexp"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/text/bounded"
)

// statusSchemaMinor is the version 2.x of crm_mon's schema that package view writes.
const statusSchemaMinor = 25

// fitInstalledSchema removes the attributes that an older installed schema of the status lacks, because
// pcs validates against it. Without a readable schema, nothing can validate, and text stays as it is.
func fitInstalledSchema(env *face.Env, text string) string {
	dir := filepath.Join(cmp.Or(env.Getenv("PCMK_schema_directory"), schemaDir), "api")
	index, _ := bounded.ReadFile(filepath.Join(dir, "api-result.rng"))
	match := regexp.MustCompile(`crm_mon-2\.(\d+)\.rng`).FindStringSubmatch(string(index))
	if match == nil || atoi(match[1]) >= statusSchemaMinor {
		return text
	}
	v := vocabulary{dir: dir, attributes: map[string]map[string]bool{}, files: map[string]*cib.Elem{},
		visited: map[patternUse]bool{}}
	v.addFile(match[0], "")
	doc, err := cib.ParseString(text)
	if err != nil || v.err != nil {
		return text
	}
	return v.prune(doc).With("api-version", "2."+match[1]).String()
}

// vocabulary collects the attributes that a RELAX NG grammar allows for each element name.
type vocabulary struct {
	dir        string
	attributes map[string]map[string]bool
	files      map[string]*cib.Elem
	visited    map[patternUse]bool // grammars are recursive
	err        error
}

// patternUse is a pattern as the content of an element.
type patternUse struct {
	pattern *cib.Elem
	element string
}

func (v *vocabulary) addFile(name, element string) {
	if v.files[name] == nil {
		text, err := bounded.ReadFile(filepath.Join(v.dir, name))
		if err == nil {
			v.files[name], err = cib.Parse(text)
		}
		if err != nil {
			v.err = err
			return
		}
	}
	v.addPattern(v.files[name], v.files[name].Child("start"), element)
}

func (v *vocabulary) addPattern(grammar, pattern *cib.Elem, element string) {
	if v.visited[patternUse{pattern, element}] {
		return
	}
	v.visited[patternUse{pattern, element}] = true
	switch name := pattern.Get("name"); pattern.Name() {
	case "element":
		element = name
	case "attribute":
		if v.attributes[element] == nil {
			v.attributes[element] = map[string]bool{}
		}
		v.attributes[element][name] = true
	case "externalRef":
		v.addFile(pattern.Get("href"), element)
	case "ref":
		for definition := range grammar.Named("define") {
			if definition.Get("name") == name {
				v.addPattern(grammar, definition, element)
			}
		}
	}
	for _, kid := range pattern.Kids() {
		v.addPattern(grammar, kid, element)
	}
}

// prune leaves alone the elements for which the grammar has no attributes, such as the envelope.
func (v *vocabulary) prune(e *cib.Elem) *cib.Elem {
	var kids []*cib.Elem
	for _, kid := range e.Kids() {
		kids = append(kids, v.prune(kid))
	}
	pruned, known := e.WithKids(kids), v.attributes[e.Name()]
	for _, a := range e.Attrs() {
		if known != nil && !known[a.Name] {
			pruned = pruned.Without(a.Name)
		}
	}
	return pruned
}
