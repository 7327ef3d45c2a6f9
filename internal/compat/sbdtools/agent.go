package sbdtools

import (
	"bufio"
	"context"
	"fmt"
	"strings"

	"mainstay/cib"
	disks "mainstay/internal/adapter/sbd"
	"mainstay/internal/face"
	"mainstay/sbd"
)

// fenceAgent is the fence agent external/sbd: its parameters are name=value lines on standard
// input, or "-o metadata".
func fenceAgent(ctx context.Context, env *face.Env, args []string) face.Code {
	return inWorker(ctx, env, func() face.Code { return runAgent(ctx, env, args) })
}

func runAgent(ctx context.Context, env *face.Env, args []string) face.Code {
	p := map[string]string{"action": "reboot"}
	if len(args) == 2 && args[0] == "-o" {
		p["action"] = args[1]
	} else if len(args) > 0 {
		env.Errorf("external/sbd: unexpected arguments %q; use -o ACTION, or pass NAME=VALUE lines on standard input\n", args)
		return face.Error
	} else {
		lines := bufio.NewScanner(env.Stdin)
		for lines.Scan() {
			if name, value, ok := strings.Cut(strings.TrimSpace(lines.Text()), "="); ok {
				p[name] = value
			}
		}
		if err := lines.Err(); err != nil { // the action may be among the lost lines, and the default is reboot
			env.Errorf("external/sbd: cannot read the parameters: %v\n", err)
			return face.Error
		}
	}
	if p["action"] == "metadata" {
		env.Printf("%s", disks.AgentMetadata)
		return face.OK
	}
	c := &call{env: env, files: disks.Files(), Options: disks.Options{Devices: sbd.Devices(strings.ReplaceAll(p["sbd_device"], ",", ";")), IOTimeout: -1}}
	if err := c.fence(ctx, p); err != nil {
		env.Errorf("external/sbd: %s: %v\n", p["action"], err)
		return face.Error
	}
	return face.OK
}

// fence does what the cluster asks of the device.
func (c *call) fence(ctx context.Context, p map[string]string) error {
	paths, err := c.disks()
	if err != nil {
		return err
	}
	if len(paths) == 0 {
		return fmt.Errorf("no SBD device specified; set the fence device's sbd_device parameter, or SBD_DEVICE in %s on every node", c.files[0])
	}
	how := map[string]sbd.Message{"reboot": sbd.Reset, "off": sbd.Off}
	switch a := p["action"]; a {
	case "monitor", "status", "validate-all":
		return healthy(paths, c)
	case "list":
		return c.names(paths)
	case "reboot", "off":
		node := p["port"]
		if node == "" {
			return fmt.Errorf("no target node specified; set port=NAME")
		}
		m := how[a]
		if yes, err := cib.ParseBool(p["crashdump"]); err == nil && yes {
			m = sbd.Crashdump
		}
		return disks.Tell(ctx, paths, node, sbd.Mail{Message: m, From: hostName()}, c.limit())
	default:
		return fmt.Errorf("unsupported action: expected reboot, off, monitor or list")
	}
}

// healthy tells whether enough disks could take a message.
func healthy(paths []string, c *call) error {
	good := 0
	var last error
	for _, p := range paths {
		if _, err := disks.Common([]string{p}, c.limit()); err != nil {
			last = err
			continue
		}
		good++
	}
	if good < sbd.Needed(len(paths)) {
		return fmt.Errorf("only %d of %d SBD devices are usable, but %d must be: %w", good, len(paths), sbd.Needed(len(paths)), last)
	}
	return nil
}

// names lists the nodes that can be fenced: those that have a slot on a disk.
func (c *call) names(paths []string) error {
	seen := map[string]bool{}
	var last error
	read := 0
	for _, p := range paths {
		d, err := disks.Open(p, c.limit())
		if err != nil {
			last = err
			continue
		}
		slots, err := d.Slots()
		d.Close()
		if err != nil {
			last = err
			continue
		}
		read++
		for _, s := range slots {
			if !seen[s.Name] {
				seen[s.Name] = true
				c.env.Printf("%s\n", s.Name)
			}
		}
	}
	if read < sbd.Needed(len(paths)) { // the list may lack nodes
		return last
	}
	return nil
}
