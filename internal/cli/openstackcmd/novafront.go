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
		Use: "nova-front", Short: "Run a proxy that adds a \"failover\" action to the Nova API", GroupID: command.GroupSetup,
		Long: "Handle the server action \"failover\" for fault-tolerant instances, report their\n" +
			"state, and forward all other requests to Nova, until SIGTERM or SIGINT. The\n" +
			"proxy serves plain HTTP, like nova-api behind a load balancer. It needs\n" +
			"membership in the group haclient, but neither root nor an OpenStack account.",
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
			return process.ServeHTTP(c.Context(), a.Stderr, listen, "choose another --listen address, or move nova-api to another port", novafront.New(novaURL, keystoneURL, cluster, log))
		},
	}
	c.Flags().StringVar(&listen, "listen", ":8774", "address and TCP port to listen on")
	c.Flags().StringVar(&nova, "nova", "", "URL of nova-api, without a version")
	c.Flags().StringVar(&keystone, "keystone", "", "URL of Keystone, including /v3")
	return c
}

func serviceURL(flag, text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, face.Failf(face.Usage, "invalid --%s %q: expected http://HOST:PORT or https://HOST:PORT", flag, text)
	}
	return u, nil
}
