package cli

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/face"
)

// toleranceCommand is "mainstay cluster tolerance".
func (a *app) toleranceCommand() *cobra.Command {
	return &cobra.Command{
		Use: "tolerance [DURATION|default]", Short: "Show or set how long a node or the network may stall",
		Long: "A stall shorter than the tolerance causes no fencing, stop or demotion. A node that hangs\n" +
			"is fenced after that time; one that its power device reports as off is fenced at once.\n" +
			"The command sets totem.stall_tolerance on all members and removes totem.silence. The\n" +
			"default is what Corosync would tolerate with the same file.",
		Example: "  mainstay cluster tolerance 30s",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return a.showTolerance(c.Context())
			}
			return a.setTolerance(c.Context(), args[0])
		},
	}
}

func (a *app) showTolerance(ctx context.Context) error {
	s, err := a.Client().Node(ctx)
	if err != nil {
		return err
	}
	a.Printf("stall tolerance: %v\n", s.StallTolerance)
	if s.SilenceWhy != "" {
		a.Printf("reason: %s\n", s.SilenceWhy)
	}
	return nil
}

// parseTolerance reads a duration; "default" is 0.
func parseTolerance(word string) (time.Duration, error) {
	if word == "default" {
		return 0, nil
	}
	d, err := time.ParseDuration(word)
	if err != nil || d < conf.MinStallTolerance || d > conf.MaxStallTolerance {
		return 0, face.Failf(face.Usage, "%q is not a stall tolerance\n  remedy: give a duration with its unit from %v to %v, such as 30s, or \"default\"",
			word, conf.MinStallTolerance, conf.MaxStallTolerance)
	}
	return d, nil
}

func (a *app) setTolerance(ctx context.Context, word string) error {
	tolerance, err := parseTolerance(word)
	if err != nil {
		return err
	}
	var parsed *conf.Config
	path, alone, err := a.editConfigFile(ctx, func(before []byte) ([]byte, error) {
		after, err := conf.SetStallTolerance(before, tolerance)
		if parsed, _ = conf.Parse(after, ""); engine.OnCorosync(parsed) {
			return nil, fmt.Errorf("an installed Corosync detects node failures in this cluster\n  remedy: set totem.token in its file and run \"mainstay cluster reload\"")
		}
		return after, err
	})
	if err != nil {
		return err
	}
	if consequence, _ := conf.ShortToleranceWarning(parsed.StallTolerance()); consequence != "" {
		a.Printf("warning: %s\n", consequence)
	}
	if alone {
		a.Printf("%s sets a stall tolerance of %v; no daemon runs here, so no other node was changed\n", path, parsed.StallTolerance())
		return nil
	}
	a.Printf("the configuration file of all members sets a stall tolerance of %v\n", parsed.StallTolerance())
	return a.listAbsentNodes(ctx)
}

// initialTolerance is the stall tolerance that init writes, 0 for the default, and the line that says so.
func initialTolerance(flag string) (time.Duration, string, error) {
	if flag != "" {
		d, err := parseTolerance(flag)
		line := fmt.Sprintf("stall tolerance: %s\n", flag)
		if consequence, _ := conf.ShortToleranceWarning(d); d != 0 && consequence != "" {
			line += "warning: " + consequence + "\n"
		}
		return d, line, err
	}
	d, line := cloudTolerance()
	return d, line, nil
}

// cloudTolerance is the stall tolerance that this machine's platform needs, and the line that says
// so; 0 and "" outside of the known clouds.
func cloudTolerance() (time.Duration, string) {
	cloud, ok := setup.DetectCloud(os.DirFS(setup.DMIDir))
	if !ok {
		return 0, ""
	}
	return cloud.Tolerance, fmt.Sprintf("stall tolerance: %v, because maintenance on %s pauses machines; \"mainstay cluster tolerance\" changes it\n", cloud.Tolerance, cloud.Name)
}
