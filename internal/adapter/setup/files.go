package setup

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"

	"mainstay/conf"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/textfile"
	"mainstay/member"
)

// keyBytes is the length of a cluster key.
const keyBytes = 256

// A new file names the port of the console and who adds addresses, which an installed Corosync
// would not understand in its own file. For Corosync it has what that needs in the totem section to encrypt, and tells
// Mainstay to use it.
const (
	corosyncTotem  = "\tversion: 2\n\ttransport: knet\n\tcrypto_cipher: aes256\n\tcrypto_hash: sha256\n"
	corosyncSystem = "system {\n\tengine: corosync\n}\n\n"
	ownTotem       = "\tsecauth: on\n"
	pairQuorum     = "\t# In a two-node cluster, the node with the higher ID delays fencing by this many ms to avoid a fence race.\n" +
		"\tpair_fence_delay: 10000\n"
	ownSystem = "system {\n\tconsole_port: 7630\n\tagents: built-in\n}\n\n"
)

// NewConfig writes the configuration file of a cluster of one node; engine is
// "ring" or "corosync". A tolerance of 0 leaves the stall tolerance at its default.
func NewConfig(cluster, engine string, tolerance time.Duration, n conf.Node) string {
	totem, system, toleranceKey := ownTotem, ownSystem, "stall_tolerance"
	if engine == "corosync" { // only a stall shorter than its token is sure to change no membership
		totem, system, toleranceKey = corosyncTotem, corosyncSystem, "token"
	}
	if tolerance != 0 {
		totem += fmt.Sprintf("\t%s: %d\n", toleranceKey, tolerance.Milliseconds())
	}
	var b strings.Builder
	fmt.Fprintf(&b, "# Created by \"mainstay init\", in corosync.conf syntax. \"mainstay join\" updates\n# this file on every node.\n"+
		"totem {\n\tcluster_name: %s\n%s}\n\n%squorum {\n\tprovider: corosync_votequorum\n%s}\n\nnodelist {\n\tnode {\n\t\tname: %s\n\t\tnodeid: %d\n", cluster, totem, system, pairQuorum, n.Name, n.ID)
	for i, a := range n.Addrs {
		fmt.Fprintf(&b, "\t\tring%d_addr: %s\n", i, a)
	}
	b.WriteString("\t}\n}\n")
	return b.String()
}

// ReadConfig reads a configuration file as people save it.
func ReadConfig(name string) ([]byte, error) {
	text, err := bounded.ReadFile(name)
	if err != nil {
		return nil, err
	}
	plain, err := textfile.Decode(text)
	if err != nil && plain != nil { // in a comment any character will do
		plain, err = textfile.Decode(latinComments(plain))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return textfile.Plain(plain), nil
}

// latinComments makes UTF-8 of comments in an older encoding, most likely Latin-1.
func latinComments(text []byte) []byte {
	var out []byte
	for line := range bytes.Lines(text) {
		if !bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) || utf8.Valid(line) {
			out = append(out, line...)
			continue
		}
		for _, b := range line {
			out = utf8.AppendRune(out, rune(b))
		}
	}
	return out
}

// NewKey makes a cluster key.
func NewKey() []byte {
	b := make([]byte, keyBytes)
	rand.Read(b) // never fails
	return b
}

// ErrExists says that the machine is a node already.
var ErrExists = errors.New("this machine already has a cluster configuration")

// WriteFiles writes a node's configuration file and key, if there is one. Files that are there stay,
// unless overwrite is set, and are an ErrExists.
func WriteFiles(configFile, keyFile string, config string, key []byte, overwrite bool) error {
	for _, name := range []string{configFile, keyFile} {
		if _, err := os.Lstat(name); !overwrite && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%w: %s", ErrExists, name)
		}
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			return fmt.Errorf("create the directory for %s: %w", name, err)
		}
	}
	// The key first: a configuration without a key would look like a node. One that the
	// cluster does not have must not stay, either.
	err := os.Remove(keyFile)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if len(key) > 0 {
		err = hostfs.WriteFile(keyFile, key, 0o400)
	}
	if err != nil {
		return fmt.Errorf("write the authentication key: %w", err)
	}
	if err := hostfs.WriteFile(configFile, []byte(config), 0o644); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}
	return nil
}

// nextID is the smallest id that no node has.
func nextID(nodes []conf.Node) member.NodeID {
	id := member.NodeID(1)
	for taken := true; taken; {
		taken = false
		for _, n := range nodes {
			if n.ID == id {
				taken = true
				id++
			}
		}
	}
	return id
}
