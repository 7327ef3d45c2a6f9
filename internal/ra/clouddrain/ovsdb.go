package clouddrain

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
)

// operation is one of a transaction, as RFC 7047 defines it.
type operation = map[string]any

// transact runs a transaction, and decodes the rows that its first operations select.
func transact(ctx context.Context, socket, name string, operations []operation, rows ...any) error {
	conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
	if err != nil {
		return fmt.Errorf("connect to %s: %w", name, err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	params := []any{name}
	for _, op := range operations {
		params = append(params, op)
	}
	var response struct {
		Error  any
		Result []struct {
			Error, Details string
			Rows           json.RawMessage
		}
	}
	if err = json.NewEncoder(conn).Encode(map[string]any{"id": 0, "method": "transact", "params": params}); err == nil {
		err = json.NewDecoder(conn).Decode(&response)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%s does not respond: %w", name, err)
	case response.Error != nil || len(response.Result) < len(operations):
		return fmt.Errorf("%s rejected a transaction: %v", name, response.Error)
	}
	for i, r := range response.Result {
		if r.Error != "" {
			return fmt.Errorf("%s rejected a transaction: %s: %s", name, r.Error, r.Details)
		}
		if i < len(rows) {
			if err := json.Unmarshal(r.Rows, rows[i]); err != nil {
				return fmt.Errorf("decode the rows of %s: %w", name, err)
			}
		}
	}
	return nil
}

func selectRows(table string, where []any, columns ...string) operation {
	return operation{"op": "select", "table": table, "where": append([]any{}, where...), "columns": append(columns, "_uuid")}
}

func whereID(id string) []any { return []any{[]any{"_uuid", "==", []string{"uuid", id}}} }

// references is a column with any number of UUIDs.
type references []string

func (r *references) UnmarshalJSON(text []byte) error {
	var one [2]string
	if json.Unmarshal(text, &one) == nil { // a set of one has no wrapper
		*r = references{one[1]}
		return nil
	}
	pairs, err := decodePairs(text)
	for _, p := range pairs {
		*r = append(*r, p[1])
	}
	return err
}

func (r references) first() string {
	if len(r) == 0 {
		return ""
	}
	return r[0]
}

// stringMap is a column that maps strings to strings.
type stringMap map[string]string

func (m *stringMap) UnmarshalJSON(text []byte) error {
	pairs, err := decodePairs(text)
	*m = stringMap{}
	for _, p := range pairs {
		(*m)[p[0]] = p[1]
	}
	return err
}

// decodePairs decodes ["map", PAIRS] or ["set", PAIRS].
func decodePairs(text []byte) (pairs [][2]string, err error) {
	err = json.Unmarshal(text, &[2]any{new(string), &pairs})
	return pairs, err
}
