package consolecmd

import (
	"encoding/json"

	"github.com/spf13/cobra"

	"mainstay/internal/api/access"
	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node/process"
	"mainstay/ops"
)

const passwordHelp = "On a terminal, the password is prompted for twice. Otherwise it is read as one\nline from standard input."

// consoleAccount is "mainstay console account …".
func (a *app) consoleAccount() *cobra.Command {
	return command.Family("", "account", "Manage console accounts, which are valid on all nodes", a.accountAdd(),
		&cobra.Command{
			Use: "password NAME", Short: "Set the password of an account and log out its sessions", Args: cobra.ExactArgs(1),
			Long:    "Set the password of an account on all nodes, and log out its sessions.\n" + passwordHelp,
			Example: "  mainstay console account password ann",
			RunE: func(c *cobra.Command, args []string) error {
				password, err := a.newPassword()
				if err != nil {
					return err
				}
				return a.Client().Tell(c.Context(), ops.SetPassword{Name: args[0], Password: password})
			},
		},
		&cobra.Command{
			Use: "remove NAME", Short: "Remove an account and log out its sessions", Args: cobra.ExactArgs(1),
			Example: "  mainstay console account remove ann",
			RunE: func(c *cobra.Command, args []string) error {
				return a.Client().Tell(c.Context(), ops.RemoveAccount{Name: args[0]})
			},
		},
		a.JSONFlag(&cobra.Command{
			Use: "list", Short: "List the accounts", Args: cobra.NoArgs,
			Example: "  mainstay console account list",
			RunE:    func(c *cobra.Command, _ []string) error { return a.listCredentials(c.Context(), ops.KindAccount) },
		}))
}

func (a *app) accountAdd() *cobra.Command {
	look := false
	c := &cobra.Command{
		Use: "add NAME", Short: "Add a console account that does not need a Unix user", Args: cobra.ExactArgs(1),
		Long:    "Add an account on all nodes. With enable-acl=true, the account has the roles of\nthe acl_target NAME.\n" + passwordHelp,
		Example: "  mainstay console account add ann\n  mainstay console account add helpdesk --look < password.txt",
		RunE: func(c *cobra.Command, args []string) error {
			password, err := a.newPassword()
			if err != nil {
				return err
			}
			q := ops.AddAccount{Name: args[0], Password: password}
			if look {
				q.Mode = ops.ModeLook
			}
			made, err := client.Do[ops.Issued](c.Context(), a.Client(), q)
			if err == nil {
				a.Printf("%s can log in at %s and on every other node\n", made.User, made.URL)
			}
			return err
		},
	}
	c.Flags().BoolVar(&look, "look", false, "allow read-only access")
	return c
}

func (a *app) newPassword() (string, error) {
	return a.ReadSecret("password", "New password: ", "Retype password: ")
}

// consoleHash is the process that the daemon starts for each password of an account.
func (a *app) consoleHash() *cobra.Command {
	return &cobra.Command{
		Use: "hash", Short: "Hash a password (used internally by the node daemon)", Hidden: true, Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			var s access.Salted
			if err := json.NewDecoder(a.Stdin).Decode(&s); err != nil {
				return face.Failf(face.Usage, "this command is used internally by the node daemon\n  remedy: manage accounts with \"mainstay console account\"")
			}
			if err := process.Confine(); err != nil {
				return err
			}
			_, err := a.Stdout.Write(s.Hash())
			return err
		},
	}
}
