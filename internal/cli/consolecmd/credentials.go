package consolecmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"software.sslmate.com/src/go-pkcs12"

	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/ops"
)

// issuing gives a command the flags of a new credential, and returns what asks for it.
func (a *app) issuing(c *cobra.Command, kind ops.CredentialKind) func(name string) (ops.Issued, error) {
	q, look, user := ops.IssueCredential{Kind: kind}, false, ""
	c.Flags().IntVar(&q.Days, "days", 365, "validity period in days")
	c.Flags().StringSliceVar(&q.From, "from", nil, "accept logins only from these `addresses` and networks, such as 10.0.0.7,10.1.0.0/24")
	if kind != ops.KindShare {
		c.Flags().BoolVar(&look, "look", false, "allow read-only access")
		c.Flags().StringVar(&user, "user", "", "issue the credential for this user (root only)")
	}
	return func(name string) (ops.Issued, error) {
		if q.Days == 0 { // the API would take its default
			return ops.Issued{}, face.Failf(face.Usage, "invalid --days 0: expected 1 or more, because every credential must expire")
		}
		if c.Flags().Changed("from") && len(q.From) == 0 { // a script's empty variable must not lift the limit
			return ops.Issued{}, face.Failf(face.Usage, "--from is empty: specify addresses, or omit the flag to allow all")
		}
		if q.Name = name; look {
			q.Mode = ops.ModeLook
		}
		node := a.Client()
		if user != "" {
			node = node.As(user)
		}
		return client.Do[ops.Issued](c.Context(), node, q)
	}
}

func (a *app) consoleCertificate() *cobra.Command {
	c := &cobra.Command{
		Use: "certificate NAME FILE", Short: "Create a client certificate for a browser or a program", Args: cobra.ExactArgs(2),
		Long: "Write a client certificate and its key to a new file. The format is PEM if FILE\n" +
			"ends in .pem, and otherwise PKCS #12, which browsers import with the printed\n" +
			"password. NAME is a label for the certificate.",
		Example: "  mainstay console certificate laptop ann.p12 --user ann\n  mainstay console certificate wall wall.p12 --look",
	}
	issue := a.issuing(c, ops.KindCertificate)
	c.RunE = func(_ *cobra.Command, args []string) error {
		// The file comes first: a certificate that nobody got would stay in the list.
		file, err := os.OpenFile(args[1], os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return face.Failf(face.CantCreate, "%v\n  remedy: specify a new file in a writable directory", err)
		}
		defer file.Close()
		made, err := issue(args[0])
		if err != nil {
			return errors.Join(err, os.Remove(args[1]))
		}
		password, err := writeCertificate(file, []byte(made.Secret))
		if err != nil {
			err = errors.Join(err, os.Remove(args[1]), a.Client().Tell(c.Context(), ops.RevokeCredential{ID: made.ID}))
			return face.Failf(face.IOError, "%v\n  remedy: free some disk space, or specify a file on another file system", err)
		}
		a.Printf("wrote %s, a certificate for user %s at %s, valid until %s\n", args[1], made.User, made.URL, made.Expires.Format(time.DateOnly))
		if password != "" {
			a.Printf("import password: %s\n", password)
		}
		return nil
	}
	return c
}

// writeCertificate writes PEM text in the format that the file's name asks for.
func writeCertificate(file *os.File, text []byte) (password string, err error) {
	if !strings.HasSuffix(file.Name(), ".pem") {
		pair, err := tls.X509KeyPair(text, text)
		if err != nil {
			return "", err
		}
		password = rand.Text()
		if text, err = pkcs12.Modern2023.Encode(pair.PrivateKey, pair.Leaf, nil, password); err != nil {
			return "", err
		}
	}
	_, err = file.Write(text)
	return password, errors.Join(err, file.Sync())
}

func (a *app) consoleToken() *cobra.Command {
	return a.printing(ops.KindToken, func(x ops.Issued) string { return x.URL }, &cobra.Command{
		Use: "token NAME", Short: "Print a reusable login link, for a wall display or a program",
		Long: "Print a login link whose token is valid on every node until it expires or is\n" +
			"revoked. Protect it like a password. NAME is a label for the token.",
		Example: "  mainstay console token wall --look",
	})
}

func (a *app) consoleShare() *cobra.Command {
	return a.printing(ops.KindShare, func(x ops.Issued) string { return x.Secret }, &cobra.Command{
		Use: "share NAME", Short: "Allow another cluster's console to show a summary of this cluster",
		Long: "Print a share code to paste into the Clusters page of another cluster's console.\n" +
			"The code gives access only to the summary. NAME is a label for its recipient.",
		Example: "  mainstay console share headquarters",
	})
}

// printing completes a command that prints a new credential as one line.
func (a *app) printing(kind ops.CredentialKind, line func(ops.Issued) string, c *cobra.Command) *cobra.Command {
	issue := a.issuing(c, kind)
	c.Args = cobra.ExactArgs(1)
	c.RunE = func(_ *cobra.Command, args []string) error {
		made, err := issue(args[0])
		if err == nil {
			a.Printf("%s\n", line(made))
		}
		return err
	}
	return c
}

func (a *app) consoleCredentials() *cobra.Command {
	return a.JSONFlag(&cobra.Command{
		Use: "credentials", Short: "List the valid accounts, certificates, tokens and shares", Args: cobra.NoArgs,
		Example: "  mainstay console credentials",
		RunE:    func(c *cobra.Command, _ []string) error { return a.listCredentials(c.Context(), "") },
	})
}

// listCredentials prints the credentials of one kind, or of all.
func (a *app) listCredentials(ctx context.Context, kind ops.CredentialKind) error {
	list, err := client.Do[[]ops.Credential](ctx, a.Client(), ops.ListCredentials{})
	if err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(x ops.Credential) bool { return kind != "" && x.Kind != kind })
	if a.JSON {
		return a.PrintJSON(list)
	}
	w := tabwriter.NewWriter(a.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "ID\tNAME\tKIND\tUSER\tMODE\tEXPIRES\tFROM")
	for _, x := range list {
		until := x.Expires.Format(time.DateOnly)
		if x.Kind == ops.KindAccount {
			until = "-"
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", x.ID, x.Name, x.Kind, x.User, x.Mode, until,
			cmp.Or(strings.Join(x.From, ","), "anywhere"))
	}
	return w.Flush()
}

func (a *app) consoleRevoke() *cobra.Command {
	return &cobra.Command{
		Use: "revoke ID", Short: "Revoke a certificate, token or share on all nodes, and log out its sessions", Args: cobra.ExactArgs(1),
		Example: "  mainstay console revoke 5nuvir77rrln4bhp",
		RunE: func(c *cobra.Command, args []string) error {
			return a.Client().Tell(c.Context(), ops.RevokeCredential{ID: args[0]})
		},
	}
}
