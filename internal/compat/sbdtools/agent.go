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

// AgentType is the type, in class stonith, of the fence agent that this program is.
const AgentType = "external/sbd"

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
		env.Printf("%s", Metadata)
		return face.OK
	}
	c := &call{env: env, files: disks.Files(), devices: sbd.Devices(strings.ReplaceAll(p["sbd_device"], ",", ";")), patience: -1}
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

// Metadata is what external/sbd says of itself.
const Metadata = `<?xml version="1.0"?>
<resource-agent name="external/sbd" shortdesc="Fence nodes through shared storage (SBD)">
<longdesc lang="en">Fences a node by writing a reset message to its slot on one to three shared disks. Each node monitors its slot; a node that cannot do so is reset by its watchdog.</longdesc>
<parameters>
	<parameter name="sbd_device" unique="1" required="0">
		<content type="string"/>
		<shortdesc lang="en">Semicolon-separated list of SBD devices; defaults to each node's SBD_DEVICE setting</shortdesc>
	</parameter>
	<parameter name="crashdump" required="0">
		<content type="boolean" default="false"/>
		<shortdesc lang="en">Trigger a crash dump instead of a reset</shortdesc>
	</parameter>
	<parameter name="timeout_bypass" required="0">
		<content type="boolean" default="false"/>
		<shortdesc lang="en">Ignored: the fencing timeout is derived from the timeouts on the disks</shortdesc>
	</parameter>
	<parameter name="port" required="0">
		<content type="string"/>
		<shortdesc lang="en">Node to fence; set by the cluster</shortdesc>
	</parameter>
</parameters>
<actions>
	<action name="reboot"/>
	<action name="off"/>
	<action name="list"/>
	<action name="monitor" timeout="20" interval="3600"/>
	<action name="metadata"/>
	<action name="validate-all"/>
</actions>
</resource-agent>
`
