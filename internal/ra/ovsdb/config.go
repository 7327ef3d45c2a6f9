package ovsdb

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"mainstay/ovndb"
)

// Database is the northbound or the southbound database, at the places where ovn-ctl keeps it.
type Database struct {
	kind                 string // "nb" or "sb"
	name, globalTable    string
	clientPort, raftPort uint16
	root                 string // of the file system
	tls                  TLS
}

// FindDatabase returns the database "nb" or "sb".
func FindDatabase(kind string) (Database, error) {
	switch kind {
	case "nb":
		return Database{kind, "OVN_Northbound", "NB_Global", 6641, 6643, "/", TLS{}}, nil
	case "sb":
		return Database{kind, "OVN_Southbound", "SB_Global", 6642, 6644, "/", TLS{}}, nil
	}
	return Database{}, fmt.Errorf("invalid database %q: expected nb or sb", kind)
}

func (d Database) file() string { return filepath.Join(d.root, "var/lib/ovn", "ovn"+d.kind+"_db.db") }

func (d Database) runFile(suffix string) string {
	return filepath.Join(d.root, "var/run/ovn", "ovn"+d.kind+"_db"+suffix)
}

func (d Database) logFile() string {
	return filepath.Join(d.root, "var/log/ovn", "ovsdb-server-"+d.kind+".log")
}

func (d Database) schemaFile() string {
	return filepath.Join(d.root, "usr/share/ovn", "ovn-"+d.kind+".ovsschema")
}

func (d Database) raftAddress(host netip.Addr) string {
	return d.tls.scheme() + netip.AddrPortFrom(host, d.raftPort).String()
}

// reportAttribute is the transient attribute with a node's ovndb.Report.
func (d Database) reportAttribute() string { return "ovn-" + d.kind + "-state" }

// holderAttribute is the permanent attribute of the nodes that have run a server.
func (d Database) holderAttribute() string { return "ovn-" + d.kind + "-holder" }

func (d Database) readInstalledVersion() (string, error) {
	text, err := os.ReadFile(d.schemaFile())
	if err != nil {
		return "", err
	}
	var schema struct{ Version string }
	if err := json.Unmarshal(text, &schema); err != nil {
		return "", fmt.Errorf("%s: %w", d.schemaFile(), err)
	}
	return schema.Version, nil
}

// Config holds the parameters. All but TLS can change while the server runs.
type Config struct {
	Members         ovndb.Members
	ElectionTimer   time.Duration
	InactivityProbe time.Duration
	TLS             TLS
}

// ParseConfig reads the parameters of a resource.
func ParseConfig(param func(name string) string) (Config, error) {
	members, err := ovndb.ParseMembers(param("members"))
	if err != nil {
		return Config{}, fmt.Errorf("invalid members: %w", err)
	}
	timer, err := strconv.Atoi(param("election_timer"))
	if err != nil || timer < 100 || timer > 600000 {
		return Config{}, fmt.Errorf("invalid election_timer %q: expected 100 to 600000 milliseconds", param("election_timer"))
	}
	probe, err := strconv.ParseInt(param("inactivity_probe"), 10, 32)
	if err != nil || probe != 0 && probe < 1000 {
		return Config{}, fmt.Errorf("invalid inactivity_probe %q: expected at least 1000 milliseconds, or 0", param("inactivity_probe"))
	}
	files := TLS{Certificate: param("certificate"), Authority: param("ca_file")}
	if files != (TLS{}) && (!filepath.IsAbs(files.Certificate) || !filepath.IsAbs(files.Authority)) {
		return Config{}, errors.New("invalid certificate or ca_file: expected two absolute paths, or neither")
	}
	return Config{members, time.Duration(timer) * time.Millisecond, time.Duration(probe) * time.Millisecond, files}, nil
}
