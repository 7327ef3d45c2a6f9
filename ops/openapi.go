package ops

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
)

// object is a JSON object of the API's description.
type object = map[string]any

// OpenAPI describes the API in OpenAPI 3, made from Routes and the types that they name.
// Further holds paths that answer with something else than a request's answer.
func OpenAPI(title, about string, further map[string]any) ([]byte, error) {
	d := describer{schemas: object{}}
	paths := object{}
	for _, r := range Routes() {
		at, _ := paths[r.Path].(object)
		if at == nil {
			at = object{}
			paths[r.Path] = at
		}
		at[strings.ToLower(r.Method)] = d.operation(r)
	}
	d.schema(reflect.TypeFor[Event]())
	maps.Copy(paths, further)
	return json.MarshalIndent(object{"openapi": "3.0.3", "info": object{"title": title, "version": "1", "description": about},
		"paths": paths, "components": object{"schemas": d.schemas}}, "", " ")
}

// describer collects the schemas of named types.
type describer struct{ schemas object }

func (d *describer) operation(r Route) object {
	done := object{"description": "Done."}
	switch {
	case r.Answer == nil:
		done["content"] = content("application/json", object{"type": "object"})
	case reflect.TypeOf(r.Answer) == reflect.TypeFor[*cib.Elem]():
		done["content"] = content("application/xml", object{"type": "string"})
	default:
		done["content"] = content("application/json", d.schema(reflect.TypeOf(r.Answer)))
	}
	problem := object{"description": "An error, with its location and a suggested remedy.", "content": content("application/json", d.schema(reflect.TypeFor[Problem]()))}
	out := object{"summary": r.Doc, "responses": object{"200": done, "default": problem}}
	var params []object
	for _, p := range Params(r.Request) {
		if p.Path && !strings.Contains(r.Path, "{"+p.Name+"}") {
			continue
		}
		in := "query"
		if p.Path {
			in = "path"
		}
		params = append(params, object{"name": p.Name, "in": in, "required": p.Path, "description": p.Doc, "schema": object{"type": jsonType(p.Kind)}})
	}
	if params != nil {
		out["parameters"] = params
	}
	if r.Body() {
		out["requestBody"] = object{"content": content("application/json", d.fields(reflect.TypeOf(r.Request)))}
	}
	return out
}

func content(kind string, schema any) object { return object{kind: object{"schema": schema}} }

// schema describes a type; a struct becomes a component that is referred to.
func (d *describer) schema(t reflect.Type) object {
	switch t {
	case reflect.TypeFor[time.Time]():
		return object{"type": "string", "format": "date-time"}
	case reflect.TypeFor[*cib.Elem]():
		return object{"type": "string", "description": "XML"}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return d.schema(t.Elem())
	case reflect.Slice, reflect.Array:
		return object{"type": "array", "items": d.schema(t.Elem())}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": d.schema(t.Elem())}
	case reflect.Struct:
		name := strings.TrimPrefix(t.String(), "ops.")
		if _, known := d.schemas[name]; !known {
			d.schemas[name] = nil // for types that contain themselves
			d.schemas[name] = d.fields(t)
		}
		return object{"$ref": "#/components/schemas/" + name}
	}
	return object{"type": jsonType(t.Kind())}
}

// fields describes what a struct has as JSON, the fields of embedded ones among them.
func (d *describer) fields(t reflect.Type) object {
	if t == reflect.TypeFor[Edit]() {
		t = reflect.TypeFor[editBody]()
	}
	props := object{}
	d.collect(t, props)
	return object{"type": "object", "properties": props}
}

// Fields lists the fields of a request's body.
func Fields(r Request) []string {
	d := describer{schemas: object{}}
	props, _ := d.fields(reflect.TypeOf(r))["properties"].(object)
	return slices.Sorted(maps.Keys(props))
}

func (d *describer) collect(t reflect.Type, props object) {
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "":
			d.collect(f.Type, props)
			continue
		case name == "-" || !f.IsExported():
			continue
		case name == "":
			name = f.Name
		}
		s := d.schema(f.Type)
		doc, enum := f.Tag.Get("doc"), f.Tag.Get("enum")
		if _, ref := s["$ref"]; ref && doc != "" {
			s = object{"allOf": []object{s}} // beside a reference nothing else counts
		}
		if doc != "" {
			s["description"] = doc
		}
		if enum != "" {
			s["enum"] = strings.Split(enum, ",")
		}
		props[name] = s
	}
}

func jsonType(k reflect.Kind) string {
	switch k {
	case reflect.Bool:
		return "boolean"
	case reflect.String:
		return "string"
	case reflect.Float32, reflect.Float64:
		return "number"
	case reflect.Interface:
		return "object"
	}
	return "integer"
}
