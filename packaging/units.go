// Package packaging holds what an installed Mainstay consists of besides the program:
// systemd's units and, in deb, what makes the Debian package.
package packaging

import (
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Program is where the package puts the program.
const Program = "/usr/sbin/mainstay"

//go:embed mainstay.service
var node string

//go:embed mainstay-remote.service
var remote string

// Node is the unit of the node daemon, for a program that lies elsewhere, too.
func Node(program string) string { return strings.ReplaceAll(node, Program+" ", program+" ") }

// Remote is the same of a remote node.
func Remote(program string) string { return strings.ReplaceAll(remote, Program+" ", program+" ") }

// former are digests of the units that "mainstay init" wrote in earlier releases,
// without their programs; deb/postinst knows them, too.
var former = []string{
	"6e47bf9358069d9f09f8df3cc7e4548ee41209c549e1a4312dba72ef8c9bad77",
	"df0ec26b98e3767f2538a58a41879158e036492880320159f2ce1e242c0f92b2", // 0.1.0
	"a1bddbaf5d7c30d85f406d73c9b24f8fb65fc854b6536eb1abb1f26f44ad50f1", // 0.1.0, on a remote node
}

var command = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?m)^ExecStart=.*$`) })

// IsFormer tells whether a unit is one that an earlier release wrote and nobody changed.
func IsFormer(unit []byte) bool {
	sum := sha256.Sum256(command().ReplaceAllLiteral(unit, []byte("ExecStart=")))
	return slices.Contains(former, hex.EncodeToString(sum[:]))
}
