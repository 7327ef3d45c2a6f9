package console

import (
	"encoding"
	"encoding/json"
	"reflect"
)

// withEmptyLists returns a copy of a response in which nil slices and maps are empty, so that
// they are encoded as [] and {} instead of null. The page's generated types rely on this.
func withEmptyLists(response any) any {
	if response == nil {
		return nil
	}
	return fillLists(reflect.ValueOf(response)).Interface()
}

// fillLists copies what it changes, because responses share memory with the cached state.
func fillLists(v reflect.Value) reflect.Value {
	t := v.Type()
	if t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return v
	}
	switch kind := t.Kind(); {
	case kind == reflect.Interface && !v.IsNil():
		return fillLists(v.Elem())
	case kind == reflect.Pointer && !v.IsNil():
		out := reflect.New(t.Elem())
		out.Elem().Set(fillLists(v.Elem()))
		return out
	case kind == reflect.Slice && (v.IsNil() || t.Elem().Kind() != reflect.Uint8):
		out := reflect.MakeSlice(t, v.Len(), v.Len())
		for i := range v.Len() {
			out.Index(i).Set(fillLists(v.Index(i)))
		}
		return out
	case kind == reflect.Map:
		out := reflect.MakeMapWithSize(t, v.Len())
		for entry := v.MapRange(); entry.Next(); {
			out.SetMapIndex(entry.Key(), fillLists(entry.Value()))
		}
		return out
	case kind == reflect.Struct:
		out := reflect.New(t).Elem()
		out.Set(v)
		for i := range t.NumField() {
			if field := out.Field(i); field.CanSet() {
				field.Set(fillLists(field))
			}
		}
		return out
	}
	return v
}
