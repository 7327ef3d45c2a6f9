package openstackcmd

import (
	"cmp"
	"log/slog"
	"net/url"

	"github.com/spf13/cobra"

	"mainstay/internal/api/client"
	"mainstay/internal/cli/command"
	"mainstay/internal/face"
	"mainstay/internal/node/process"
	"mainstay/internal/ra/novafront"
)

// novaFrontCommand stands before Nova's API.
func (a *app) novaFrontCommand() *cobra.Command {
	var listen, nova, keystone string
	c := &cobra.Command{
		Use: "nova-front", Short: "Add the action \"failover\" to Nova's API", GroupID: command.GroupSetup,
		Long: "Answer the server action \"failover\" of fault-tolerant instances, show their state, and pass\n" +
			"everything else on to Nova, until SIGTERM or SIGINT. It speaks plain HTTP, as nova-api does\n" +
			"behind a proxy. It needs no root and no account of the cloud, only the group haclient.",
		Example: "  mainstay nova-front --nova http://127.0.0.1:18774 --keystone http://192.0.2.80:5000/v3",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			novaURL, badNova := serviceURL("nova", nova)
			keystoneURL, badKeystone := serviceURL("keystone", keystone)
			if err := cmp.Or(badNova, badKeystone); err != nil {
				return err
			}
			log := slog.New(slog.NewTextHandler(a.Stderr, nil))
			cluster := client.New(cmp.Or(a.Socket, a.Getenv("MAINSTAY_SOCKET")), "nova-front")
			return process.ServeHTTP(c.Context(), a.Env, listen, "give another --listen, or move nova-api to another port", novafront.New(novaURL, keystoneURL, cluster, log))
		},
	}
	c.Flags().StringVar(&listen, "listen", ":8774", "address and TCP port to answer at")
	c.Flags().StringVar(&nova, "nova", "", "where nova-api answers, without a version")
	c.Flags().StringVar(&keystone, "keystone", "", "where Keystone answers, with /v3")
	return c
}

func serviceURL(flag, text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, face.Failf(face.Usage, "--%s %q: want http://HOST:PORT or https://HOST:PORT", flag, text)
	}
	return u, nil
}
