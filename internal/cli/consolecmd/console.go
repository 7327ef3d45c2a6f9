package consolecmd

import (
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/host/hostfs"
	"mainstay/ops"
	"mainstay/reach"
)

// consoleCommand is "mainstay console …".
func (a *app) consoleCommand() *cobra.Command {
	return command.Family(command.GroupInspect, "console", "Manage access to the web console: login links, accounts, certificates, tokens",
		a.consoleOpen(), a.consoleAuthority(), a.consoleCertificate(), a.consoleToken(), a.consoleShare(), a.consoleCredentials(), a.consoleRevoke(),
		a.consoleAccount(), a.consoleHash(), a.consoleServe())
}

func (a *app) consoleOpen() *cobra.Command {
	look, user := false, ""
	c := &cobra.Command{
		Use: "open", Short: "Print a single-use login link that is valid for one minute",
		Long: "Print a login link to the web console for the calling user, who is identified\n" +
			"through the API socket and needs no password. Creating the first link enables\n" +
			"the console on all nodes.",
		Example: "  mainstay console open\n  mainstay console open --look        # read-only, for a wall display",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			q := ops.InviteUser{Mode: ops.ModeAll}
			if look {
				q.Mode = ops.ModeLook
			}
			node := a.Client()
			if user != "" {
				node = node.As(user)
			}
			link, err := client.Do[ops.Invitation](c.Context(), node, q)
			if err != nil {
				return err
			}
			a.Printf("%s\n", link.URL)
			a.hintAtFirewall(link.URL)
			return nil
		},
	}
	c.Flags().BoolVar(&look, "look", false, "create a read-only link")
	c.Flags().StringVar(&user, "user", "", "create the link for this user (root only)")
	return c
}

// hintAtFirewall names the port of a login link. Only the browser can find out whether it is open.
func (a *app) hintAtFirewall(link string) {
	u, err := url.Parse(link)
	if err != nil || !a.Terminal && hostfs.FindProcess("", "firewalld") == 0 {
		return
	}
	if port, err := strconv.Atoi(u.Port()); err == nil {
		a.Errorf("if the link does not open, %s\n", reach.Allow(u.Hostname(), reach.Port{Protocol: "tcp", Number: port}))
	}
}

func (a *app) consoleAuthority() *cobra.Command {
	return a.JSONFlag(&cobra.Command{
		Use: "ca", Short: "Print the console's CA certificate",
		Long: "Print the certificate of the cluster's own CA. A browser that trusts it accepts\n" +
			"the console of every node. The CA is valid only for these nodes.",
		Example: "  mainstay console ca > cluster-ca.pem",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ca, err := client.Do[ops.Authority](c.Context(), a.Client(), ops.ReadAuthority{})
			if err != nil {
				return err
			}
			if a.JSON {
				return a.PrintJSON(ca)
			}
			a.Printf("%s", ca.Certificate)
			return nil
		},
	})
}
