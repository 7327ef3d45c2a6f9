package ops

import (
	"bytes"
	"encoding/json"
	"fmt"

	"mainstay/cib"
)

// MaxChange is how many bytes of XML one Edit may carry.
const MaxChange = 64 << 20

// editBody is an Edit as JSON.
type editBody struct {
	Edits  []change `json:"edits"`
	Base   string   `json:"base,omitempty" doc:"CIB version (admin_epoch.epoch.num_updates) on which the edits are based"`
	Client string   `json:"client,omitempty" doc:"name of the requesting program"`
	Force  bool     `json:"force,omitempty" doc:"apply the change even without quorum; it is superseded if a quorate partition continued meanwhile"`
	DryRun bool     `json:"dry_run,omitempty" doc:"validate the change without applying it"`
}

// change is one edit of it.
type change struct {
	Op    cib.EditOp `json:"op" enum:"create,modify,update,replace,delete,delete-all,erase,bump,patch,upgrade"`
	Scope string     `json:"scope,omitempty" doc:"section name; empty for the whole CIB"`
	XPath string     `json:"xpath,omitempty" doc:"XPath of the target element, as an alternative to scope"`
	XML   string     `json:"xml,omitempty"`
}

// MarshalJSON implements json.Marshaler.
func (e Edit) MarshalJSON() ([]byte, error) {
	b := editBody{Edits: make([]change, len(e.Edits)), Client: e.Client, Force: e.Force, DryRun: e.DryRun}
	if e.Base != nil {
		b.Base = e.Base.String()
	}
	for i, x := range e.Edits {
		b.Edits[i] = change{Op: x.Op, Scope: x.Scope, XPath: x.XPath}
		if x.Elem != nil {
			b.Edits[i].XML = string(x.Elem.AppendXML(nil, false))
		}
	}
	var out bytes.Buffer
	to := json.NewEncoder(&out)
	to.SetEscapeHTML(false) // XML would be twice as large
	err := to.Encode(b)
	return out.Bytes(), err
}

// UnmarshalJSON implements json.Unmarshaler.
func (e *Edit) UnmarshalJSON(text []byte) error {
	var b editBody
	from := json.NewDecoder(bytes.NewReader(text))
	from.DisallowUnknownFields()
	if err := from.Decode(&b); err != nil {
		return err
	}
	size := 0
	for _, x := range b.Edits {
		size += len(x.XML)
	}
	if size > MaxChange {
		return TooLarge()
	}
	out := Edit{Client: b.Client, Force: b.Force, DryRun: b.DryRun}
	if b.Base != "" {
		v, err := cib.ParseVersion(b.Base)
		if err != nil {
			return Problemf(Invalid, "base: %v", err)
		}
		out.Base = &v
	}
	for i, x := range b.Edits {
		one := cib.Edit{Op: x.Op, Scope: x.Scope, XPath: x.XPath}
		if x.XML != "" {
			elem, err := cib.Parse([]byte(x.XML))
			if err != nil {
				return fmt.Errorf("edit %d: %w", i+1, err)
			}
			one.Elem = elem
		}
		out.Edits = append(out.Edits, one)
	}
	*e = out
	return nil
}

// Edited answers an Edit.
type Edited struct {
	Version string `json:"version" doc:"CIB version after the change"`
	Warning string `json:"warning,omitempty" doc:"records that were kept or overwritten; one warning per line"`
}
