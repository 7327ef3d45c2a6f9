package shipped

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/agent"
)

// dlmHost has scripts in place of DLM's and the cluster's programs.
type dlmHost struct {
	controld
	t          *testing.T
	dir        string
	env        map[string]string
	names      []string
	unreadable error
}

func newDLMHost(t *testing.T) *dlmHost {
	daemon := fmt.Sprint("dlm", os.Getpid())
	h := &dlmHost{t: t, dir: t.TempDir(), env: map[string]string{"OCF_RESKEY_daemon": daemon}}
	t.Setenv("PATH", h.dir+":"+os.Getenv("PATH"))
	call := Call{Env: func(name string) string { return h.env[name] }, Err: io.Discard}
	h.controld = controld{resource: &resource{Call: call, description: dlmAgents()[0].description}, configFS: h.dir,
		lockspaces: func() ([]string, error) { return h.names, h.unreadable }}
	h.script(daemon, `kill -PIPE $$; while [ -e "$0" ]; do sleep 0.1; done >/dev/null 2>&1 &`)
	h.script("modprobe", "mkdir "+h.dir+"/dlm")
	h.script("mount", "exit 1")
	h.script("cibadmin", "echo '<cib/>'")
	h.script("crm_node", "echo 2")
	h.script("dlm_tool", "echo member_count=1 stateful_merge_wait=0")
	h.script("dlm_stonith", `echo " $*" >`+h.dir+"/fenced")
	return h
}

func (h *dlmHost) script(name, text string) {
	if err := os.WriteFile(filepath.Join(h.dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
		h.t.Fatal(err)
	}
}

func (h *dlmHost) want(err error, code agent.Code, fenced bool) {
	h.t.Helper()
	file := filepath.Join(h.dir, "fenced")
	args, _ := os.ReadFile(file)
	_ = os.Remove(file)
	if codeOf(err) != code || (strings.TrimSpace(string(args)) == "-n 2") != fenced {
		h.t.Fatalf("got %v and fencing %q, want %v and %v", err, args, code, fenced)
	}
}

func TestControld(t *testing.T) {
	h, ctx := newDLMHost(t), t.Context()
	briefly := func(op func(context.Context) error) error {
		ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		defer cancel()
		return op(ctx)
	}
	h.want(h.Monitor(ctx), agent.NotRunning, false)
	h.want(h.Start(ctx), agent.OK, false)
	h.want(h.Start(ctx), agent.OK, false)

	h.names = []string{"data"}
	h.want(briefly(h.Stop), agent.GenericError, false)
	h.want(h.Monitor(ctx), agent.OK, false)
	h.script("dlm_tool", "exit 0")
	h.want(briefly(h.Monitor), agent.GenericError, false)
	h.script("dlm_tool", "echo member_count=3 stateful_merge_wait=1")
	h.want(h.Monitor(ctx), agent.GenericError, true)

	h.names = nil
	h.want(h.Stop(ctx), agent.OK, false)
	h.want(h.Monitor(ctx), agent.NotRunning, false)
	for _, op := range []func(context.Context) error{h.Start, h.Monitor, h.Stop} {
		h.names, h.unreadable = []string{"abandoned"}, nil
		h.want(op(ctx), agent.GenericError, true)
		h.names, h.unreadable = nil, errors.New("too many open files")
		h.want(op(ctx), agent.GenericError, false)
	}
}

func TestControldRefusesToStart(t *testing.T) {
	h, ctx := newDLMHost(t), t.Context()
	h.CheckLibraries = func(context.Context) error { return errors.New("another Corosync is running") }
	h.want(h.Start(ctx), agent.GenericError, false)
	h.CheckLibraries = nil
	h.script("cibadmin", "exit 102")
	h.want(h.Start(ctx), agent.GenericError, false)
	h.script("cibadmin", `echo '<cib><configuration><crm_config><cluster_property_set id="s">
<nvpair id="p" name="stonith-enabled" value="false"/></cluster_property_set></crm_config></configuration></cib>'`)
	h.want(h.Start(ctx), agent.NotConfigured, false)
	h.env["OCF_RESKEY_allow_stonith_disabled"] = "true"
	h.script("modprobe", "exit 1")
	h.want(h.Start(ctx), agent.NotInstalled, false)
	h.env["OCF_RESKEY_CRM_meta_globally_unique"] = "true"
	h.want(h.Start(ctx), agent.NotConfigured, false)
}
