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
		env.Errorf("external/sbd: unexpected arguments %q; give -o ACTION, or NAME=VALUE lines on standard input\n", args)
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
		return fmt.Errorf("no disk is named; set the device's parameter sbd_device, or SBD_DEVICE in %s on every node", c.files[0])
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
			return fmt.Errorf("no node is named; give port=NAME")
		}
		m := how[a]
		if yes, err := cib.ParseBool(p["crashdump"]); err == nil && yes {
			m = sbd.Crashdump
		}
		return disks.Tell(ctx, paths, node, sbd.Mail{Message: m, From: hostName()}, c.limit())
	default:
		return fmt.Errorf("it cannot do that; it knows reboot, off, monitor and list")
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
		return fmt.Errorf("%d of %d disks can be used, %d are needed: %w", good, len(paths), sbd.Needed(len(paths)), last)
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
<resource-agent name="external/sbd" shortdesc="fence nodes by messages on shared disks">
<longdesc lang="en">A message on one to three shared disks tells a node to reset itself. Every node watches its slot there; one that cannot is reset by its watchdog.</longdesc>
<parameters>
	<parameter name="sbd_device" unique="1" required="0">
		<content type="string"/>
		<shortdesc lang="en">Disks, with a semicolon between; unset: SBD_DEVICE of each node's settings</shortdesc>
	</parameter>
	<parameter name="crashdump" required="0">
		<content type="boolean" default="false"/>
		<shortdesc lang="en">Have the node write a crash dump in place of a reset</shortdesc>
	</parameter>
	<parameter name="timeout_bypass" required="0">
		<content type="boolean" default="false"/>
		<shortdesc lang="en">Taken and ignored: the device gets as long as its disks need</shortdesc>
	</parameter>
	<parameter name="port" required="0">
		<content type="string"/>
		<shortdesc lang="en">Node to fence; the cluster sets it</shortdesc>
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
