package openstack

import (
	"bytes"
	"context"

	"mainstay/blueprint"
	"mainstay/internal/adapter/ssh"
)

// runOn runs a program on a host through ssh, unless that is this node.
func (dep *Deployer) runOn(ctx context.Context, self, n blueprint.Node, input []byte, argv ...string) ([]byte, error) {
	shell := ssh.New(dep.Getenv, self.Name)
	shell.Timeout = cloudWait
	out, err := shell.Run(ctx, n.Name, bytes.NewReader(input), argv...)
	if ssh.Unresolved(err) && n.Address.IsValid() {
		return shell.Run(ctx, n.Address.String(), bytes.NewReader(input), argv...)
	}
	return out, err
}

// runScript runs a shell script until its first error.
func (dep *Deployer) runScript(ctx context.Context, self, n blueprint.Node, script string) ([]byte, error) {
	if script == "" {
		return nil, nil
	}
	return dep.runOn(ctx, self, n, []byte("{\n"+script+"\n} </dev/null\n"), "sh", "-e")
}

// findHost returns a compute host, which has no address if the description no longer lists it.
func findHost(c *blueprint.Cloud, name string) blueprint.Node {
	if n, ok := c.Compute(name); ok {
		return n
	}
	if n, ok := c.Node(name); ok {
		return n
	}
	return blueprint.Node{Name: name}
}
