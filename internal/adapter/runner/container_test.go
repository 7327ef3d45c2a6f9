package runner

import (
	"slices"
	"testing"

	"mainstay/agent"
)

// A container of a bundle with a resource inside gets our executor and key in the place of
// the peer's; other containers, and clusters without a key file, are left alone.
func TestContainersOfBundles(t *testing.T) {
	const bundle = " -e PCMK_stderr=1 --net=host -e PCMK_remote_port=3121 -v /etc/pacemaker/authkey:/etc/pacemaker/authkey -v /srv:/srv"
	ours := Inside{Program: "/usr/sbin/mainstay", Key: "/etc/mainstay/authkey"}
	for _, c := range []struct {
		what, agent string
		in          Inside
		given, want string
	}{
		{"a bundle's", "podman", ours, bundle, " -e PCMK_stderr=1 --net=host -e PCMK_remote_port=3121 -e MAINSTAY_REMOTE_KEY=/etc/mainstay/authkey" +
			" -v /etc/mainstay:/etc/mainstay:ro -v /usr/sbin/mainstay:/usr/sbin/pacemaker_remoted:ro -v /usr/sbin/mainstay:/usr/sbin/pacemaker-remoted:ro -v /srv:/srv"},
		{"a plain one", "podman", ours, "-p 80:80", "-p 80:80"},
		{"without a key", "podman", Inside{}, bundle, bundle},
		{"another agent", "Dummy", ours, bundle, bundle},
	} {
		cmd, err := New(Config{Exists: everything, Inside: c.in}).Command(agent.Call{Name: agent.Name{Class: "ocf", Provider: "heartbeat", Type: c.agent}, Rsc: "box-podman-0", Op: "start", Params: params("run_opts", c.given)})
		if err != nil || !slices.Contains(cmd.Env, "OCF_RESKEY_run_opts="+c.want) {
			t.Errorf("%s: %v %q", c.what, err, cmd.Env)
		}
	}
}
