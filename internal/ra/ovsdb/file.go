package ovsdb

import (
	"bufio"
	"bytes"
	"crypto/sha1"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"mainstay/ovndb"
)

// The formats of a database file, as described in ovsdb(5).
const (
	clusteredFormat  = "CLUSTER"
	standaloneFormat = "JSON"
)

// damage is a fault in a file's content, as opposed to an error in reading it.
type damage string

func (d damage) Error() string { return string(d) }

// recordReader reads the checksummed records of a database file.
type recordReader struct {
	in     *bufio.Reader
	format string // of the first record
	count  int
}

// next decodes a record. It returns io.EOF at the end, and at a last record that a crash left
// incomplete. ovsdb-server drops everything from the first bad record on, even if intact ones
// follow; it would then vote although it has forgotten changes that it acknowledged.
func (r *recordReader) next(into any) error {
	body, ok, err := r.readRecord()
	if ok {
		r.count++
		if json.Unmarshal(body, into) != nil {
			return damage(fmt.Sprintf("record %d is malformed", r.count))
		}
		return nil
	}
	for err == nil && !ok {
		_, ok, err = r.readRecord()
	}
	if ok || r.count == 0 && errors.Is(err, io.EOF) {
		return damage(fmt.Sprintf("record %d is corrupt", r.count+1))
	}
	return err
}

// readRecord consumes a line, and the body if that line is a header. OVSDB writes each body as one line.
func (r *recordReader) readRecord() (body []byte, ok bool, err error) {
	header, err := r.in.ReadBytes('\n')
	if err != nil {
		return nil, false, err
	}
	var format string
	var length int
	var sum []byte
	if _, err := fmt.Sscanf(string(header), "OVSDB %s %d %x\n", &format, &length, &sum); err != nil {
		return nil, false, nil
	}
	if body, err = r.in.ReadBytes('\n'); err != nil {
		return nil, false, err
	}
	if r.format == "" {
		r.format = format
	}
	actual := sha1.Sum(body)
	return body, format == r.format && len(body) == length && bytes.Equal(sum, actual[:]), nil
}

func formatRecord(format string, record any) ([]byte, error) {
	body, err := json.Marshal(record)
	body = append(body, '\n')
	return fmt.Appendf(nil, "OVSDB %s %d %x\n%s", format, len(body), sha1.Sum(body), body), err
}

// header is the first record: a schema in a standalone file, a snapshot in a clustered one.
type header struct {
	Name      string            `json:"name"`
	ServerID  string            `json:"server_id"`
	ClusterID string            `json:"cluster_id,omitempty"`
	Local     string            `json:"local_address"`
	Remotes   []string          `json:"remote_addresses,omitempty"` // until the first snapshot arrives
	Term      uint64            `json:"prev_term,omitempty"`
	Index     uint64            `json:"prev_index,omitempty"`
	Servers   map[string]string `json:"prev_servers,omitempty"`
}

// content is what a database file holds.
type content struct {
	ovndb.File
	header header
}

// readContent classifies a file of the named database.
func readContent(in io.Reader, name string) (content, error) {
	r := &recordReader{in: bufio.NewReader(in)}
	if _, err := r.in.Peek(1); errors.Is(err, io.EOF) {
		return content{File: ovndb.File{State: ovndb.Empty}}, nil
	}
	var c content
	err := r.next(&c.header)
	switch {
	case err != nil:
	case c.header.Name != name:
		err = damage(fmt.Sprintf("it holds the database %q", c.header.Name))
	case r.format == standaloneFormat:
		c.State, err = classifyStandalone(r, name)
	case r.format == clusteredFormat && c.header.ServerID != "":
		c.File, err = classifyClustered(r, c.header)
	default:
		err = damage("its format is unknown")
	}
	if why, ok := errors.AsType[damage](err); ok {
		return content{File: ovndb.File{State: ovndb.Damaged, Damage: string(why)}}, nil
	}
	return c, err
}

// isBoilerplate reports whether a table gets rows as soon as the packages' services start.
func isBoilerplate(database, table string) bool {
	return slices.Contains([]string{"NB_Global", "SB_Global", "Connection", "SSL"}, table) || database == "OVN_Southbound" &&
		slices.Contains([]string{"RBAC_Role", "RBAC_Permission", "DHCP_Options", "DHCPv6_Options", "Address_Set"}, table)
}

// classifyStandalone replays the transactions to find out whether any rows of value remain.
func classifyStandalone(r *recordReader, database string) (ovndb.State, error) {
	rows := map[string]bool{}
	for {
		var transaction map[string]json.RawMessage
		switch err := r.next(&transaction); {
		case errors.Is(err, io.EOF) && len(rows) == 0:
			return ovndb.Empty, nil
		case errors.Is(err, io.EOF):
			return ovndb.Standalone, nil
		case err != nil:
			return "", err
		}
		for table, text := range transaction {
			if table == "" || table[0] == '_' || isBoilerplate(database, table) {
				continue
			}
			var changes map[string]*struct{}
			if json.Unmarshal(text, &changes) != nil {
				return "", damage(fmt.Sprintf("record %d is malformed", r.count))
			}
			for id, row := range changes {
				if rows[id] = true; row == nil {
					delete(rows, id)
				}
			}
		}
	}
}

// classifyClustered follows the configurations in the Raft log.
func classifyClustered(r *recordReader, h header) (ovndb.File, error) {
	type configuration struct {
		at       ovndb.Position
		includes bool // this server
	}
	f := ovndb.File{State: ovndb.Joining, Cluster: h.ClusterID, Server: ovndb.ShortID(h.ServerID)}
	if len(h.Remotes) > 0 {
		return f, nil
	}
	history := []configuration{{ovndb.Position{Term: h.Term, Index: h.Index}, h.Servers[h.ServerID] != ""}}
	last, left := h.Index, false
	for {
		var record struct {
			Term, Index uint64
			Servers     map[string]string
			Note        string
		}
		if err := r.next(&record); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return f, err
		}
		if left = left || record.Note == "left"; record.Index == 0 {
			continue
		}
		if record.Index <= h.Index || record.Index > last+1 {
			return f, damage(fmt.Sprintf("record %d is out of sequence", r.count))
		}
		last = record.Index // an entry replaces those from its index on
		history = slices.DeleteFunc(history, func(c configuration) bool { return c.at.Index >= last })
		if record.Servers != nil {
			history = append(history, configuration{ovndb.Position{Term: record.Term, Index: last}, record.Servers[h.ServerID] != ""})
		}
	}
	switch first := slices.IndexFunc(history, func(c configuration) bool { return c.includes }); {
	case left || first >= 0 && !history[len(history)-1].includes:
		f.State = ovndb.Removed
	case first >= 0:
		f.State, f.Admitted = ovndb.Joined, history[first].at
	}
	return f, nil
}
