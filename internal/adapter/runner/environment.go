package runner

import (
	"maps"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
)

// Inherited are the variables that Pacemaker's agents would inherit from its unit. Those that
// the runner sets itself take precedence.
type Inherited struct {
	// Files holds the variables of Pacemaker's and SBD's environment files. All agents get them.
	Files map[string]string
	// Daemon is the daemon's own environment. Fence agents get the part that they are known to read.
	Daemon []string
	// SBDDevices are the disks of the SBD settings.
	SBDDevices []string
}

func (in Inherited) fileEnv() []string {
	var env []string
	for _, name := range slices.Sorted(maps.Keys(in.Files)) {
		env = append(env, name+"="+in.Files[name])
	}
	return env
}

// withTracing expresses OCF_TRACE_RA as the equivalent parameter, because built-in agents have no environment.
func (in Inherited) withTracing(c agent.Call) agent.Call {
	if agent.IsTrue(in.Files["OCF_TRACE_RA"]) {
		c.Params = append(slices.Clone(c.Params), cib.Attr{Name: "trace_ra", Value: "1"})
	}
	return c
}

// fenceEnv is the environment that pacemaker-fenced gives a fence agent. By PCMK_service, the
// fence-agents library disables its own short timeouts and leaves the limit to the cluster.
func (r *Runner) fenceEnv() []string {
	env := slices.DeleteFunc(slices.Clone(r.cfg.Inherited.Daemon), func(v string) bool { return !isReadByFenceAgents(v) })
	return r.finish(append(append(env, r.baseEnv()...), "PCMK_service=pacemaker-fenced"))
}

// isReadByFenceAgents selects proxies, trust stores and the settings of cloud SDKs. The rest of
// the daemon's environment, such as systemd's notification socket, is not for its children.
func isReadByFenceAgents(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return strings.HasSuffix(strings.ToLower(name), "_proxy") || strings.HasSuffix(name, "_CA_BUNDLE") ||
		slices.ContainsFunc([]string{"AWS_", "AZURE_", "FENCE_", "GOOGLE_", "KUBECONFIG", "OS_", "PYTHONPATH", "SBD_", "SSL_CERT_"}, hasPrefix)
}
