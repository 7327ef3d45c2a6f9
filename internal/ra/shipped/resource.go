package shipped

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"mainstay/agent"
)

// resource is one operation on one resource of this node. The drivers of all families build on it.
type resource struct {
	Call
	description description
	name        string // of the resource
	op          string
	limit       time.Duration // of the operation
}

// param returns a parameter as it was given, or its default.
func (r *resource) param(name string) string {
	return cmp.Or(r.givenParam(name), r.description.initial(name))
}

// givenParam returns "" for a parameter that the resource does not set.
func (r *resource) givenParam(name string) string {
	return r.Env("OCF_RESKEY_" + r.description.called(name))
}

// port reads a parameter that is a port; 0 stands for none.
func (r *resource) port(name string) (int, error) {
	n, err := strconv.Atoi(r.param(name))
	if err != nil || n < 0 || n > 65535 {
		return 0, failf(agent.NotConfigured, "invalid %s %q: expected a port number", r.description.called(name), r.param(name))
	}
	return n, nil
}

func (r *resource) validatePorts() error {
	for _, p := range r.description.params {
		if p.kind != "integer" || !strings.HasSuffix(p.name, "port") {
			continue
		}
		if _, err := r.port(p.name); err != nil {
			return err
		}
	}
	return nil
}

// window is how long a member with newer data may take to boot.
func (r *resource) window() (time.Duration, error) {
	seconds, err := strconv.Atoi(r.param("master_timeout"))
	if err != nil || seconds < 0 {
		return 0, failf(agent.NotConfigured, "invalid master_timeout %q: expected a number of seconds", r.param("master_timeout"))
	}
	return time.Duration(seconds) * time.Second, nil
}

// stateFile names a file of this resource that a reboot removes.
func (r *resource) stateFile(suffix string) string {
	return filepath.Join(cmp.Or(r.Env("HA_RSCTMP"), "/run/resource-agents"), r.name+suffix)
}

func (r *resource) pidFile() string {
	return cmp.Or(r.Env("OCF_RESKEY_pid"), r.stateFile(".pid"))
}

// explain adds a reason to the result of an operation that succeeds.
func (r *resource) explain(format string, args ...any) {
	fmt.Fprintf(r.Err, reasonPrefix+format+"\n", args...)
}

// logError logs an error, if there is one, that must not fail the operation.
func (r *resource) logError(err error) {
	if err != nil {
		fmt.Fprintf(r.Err, "%s: %v\n", r.name, err)
	}
}
