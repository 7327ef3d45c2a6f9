package consolecmd

import (
	"github.com/spf13/cobra"

	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/ops"
)

// consoleCommand is "mainstay console …".
func (a *app) consoleCommand() *cobra.Command {
	return command.Family(command.GroupInspect, "console", "The web page of the cluster: links, accounts, certificates and tokens for it",
		a.consoleOpen(), a.consoleAuthority(), a.consoleCertificate(), a.consoleToken(), a.consoleShare(), a.consoleCredentials(), a.consoleRevoke(),
		a.consoleAccount(), a.consoleHash(), a.consoleServe())
}

func (a *app) consoleOpen() *cobra.Command {
	look, user := false, ""
	c := &cobra.Command{
		Use: "open", Short: "Print a link into the web console that is good once, for a minute",
		Long: "Prints a link into the web console, for you: who asks is known from the socket, and no\n" +
			"password is needed. The first link of a cluster opens the console on all its nodes.",
		Example: "  mainstay console open\n  mainstay console open --look        # for the wall: nothing can be changed",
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
			return nil
		},
	}
	c.Flags().BoolVar(&look, "look", false, "nothing can be changed by this link")
	c.Flags().StringVar(&user, "user", "", "for this user: root sees what somebody else may do")
	return c
}

func (a *app) consoleAuthority() *cobra.Command {
	return &cobra.Command{
		Use: "ca", Short: "Print the certificate by which browsers know the consoles of this cluster",
		Long: "Prints the certificate of the cluster's own authority. A browser that has it among its\n" +
			"authorities knows the console of each node. It is good for these nodes alone.",
		Example: "  mainstay console ca > cluster-ca.pem",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			ca, err := client.Do[ops.Authority](c.Context(), a.Client(), ops.ReadAuthority{})
			if err != nil {
				return err
			}
			a.Printf("%s", ca.Certificate)
			return nil
		},
	}
}
