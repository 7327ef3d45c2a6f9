// Package cephcheck tests access to a Ceph pool with the client library that OpenStack uses. It
// changes nothing in the Ceph cluster or on the host.
package cephcheck

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"mainstay/blueprint"
	"mainstay/internal/api/failure"
)

//go:embed check.py
var script string

// requestTimeout limits each request to Ceph. The library makes several attempts to connect, so
// checkTimeout limits the whole check.
const (
	requestTimeout = 10 * time.Second
	checkTimeout   = 45 * time.Second
)

// Check fails unless the user can reach the cluster, write to the pool, and break the lock of a
// client that has died.
func Check(ctx context.Context, access blueprint.PoolAccess) error {
	request, err := json.Marshal(struct {
		blueprint.PoolAccess
		Timeout int `json:"timeout"`
	}{access, int(requestTimeout.Seconds())})
	if err != nil {
		return fmt.Errorf("encode the check of the Ceph pool %s: %w", access.Name, err)
	}
	limited, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	var stderr bytes.Buffer
	c := exec.CommandContext(limited, "/usr/bin/python3", "-I", "-c", script)
	c.Stdin, c.Stderr, c.WaitDelay = bytes.NewReader(request), &stderr, time.Second
	c.Env = []string{"LC_ALL=C.UTF-8"} // the services do not see the operator's CEPH_ARGS either
	out, err := c.Output()
	var step string
	var code int
	switch _, unreadable := fmt.Sscan(string(out), &step, &code); {
	case ctx.Err() != nil:
		return ctx.Err()
	case unreadable == nil:
		return explain(access, step, syscall.Errno(code))
	case limited.Err() != nil:
		return explain(access, "connect", syscall.ETIMEDOUT)
	}
	lines := strings.Split(strings.TrimSpace(strings.ReplaceAll(stderr.String(), access.Key, "********")), "\n")
	return failure.Newf(failure.Failed, "cannot check the Ceph pool %s: python3: %v: %s", access.Name, err, lines[len(lines)-1])
}

// explain turns the step at which the script ended into an error.
func explain(a blueprint.PoolAccess, step string, cause syscall.Errno) error {
	denied := cause == syscall.EPERM || cause == syscall.EACCES
	problem := func(format string, args ...any) *failure.Error {
		return failure.Newf(failure.BadConfig, format, args...)
	}
	const capabilities = "show its capabilities with \"ceph auth get client.%s\", and add %s with \"ceph auth caps\""
	switch {
	case step == "ok":
		return nil
	case step == "config":
		return problem("Ceph's library rejects the options in ceph.conf: %v", cause).WithRemedy("correct the file that the key \"ceph\" names")
	case step == "connect" && denied:
		return problem("the Ceph cluster rejects the key of client.%s, or gives it no access to the monitors", a.User).
			WithRemedy("compare the keyring with \"ceph auth get client.%s\", which must also show mon 'profile rbd'", a.User)
	case step == "connect":
		return problem("cannot reach the monitors of the Ceph cluster %s: %v", a.FSID, cause).
			WithRemedy("check mon_host in ceph.conf, and that this node can reach the monitors' ports 3300 and 6789")
	case step == "fsid":
		return problem("the monitors belong to another Ceph cluster than %s", a.FSID).WithRemedy("use the output of \"ceph config generate-minimal-conf\" as ceph.conf")
	case step == "pool" && cause == syscall.ENOENT:
		return problem("the Ceph cluster has no pool %s", a.Name).
			WithRemedy("create it with \"ceph osd pool create %s\" and \"rbd pool init %[1]s\", or name another pool in the description", a.Name)
	case step == "write" && denied:
		return problem("client.%s may not write to the Ceph pool %s", a.User, a.Name).WithRemedy(capabilities, a.User, "osd 'profile rbd pool="+a.Name+"'")
	case step == "blocklist" && denied:
		return problem("client.%s may not blocklist Ceph clients, so the locks of a failed host would block its disks", a.User).
			WithRemedy(capabilities, a.User, "mon 'profile rbd'")
	}
	return problem("the Ceph pool %s does not serve client.%s: %s: %v", a.Name, a.User, step, cause).
		WithRemedy("check \"ceph health\", and that this node can reach the OSDs' ports 6800 to 7568")
}
