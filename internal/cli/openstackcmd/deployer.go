package openstackcmd

import (
	"context"
	"encoding/json"
	"strings"

	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/workflow/openstack"
	"mainstay/ops"
)

func (a *app) deployer() *openstack.Deployer { return openstack.New(a.Workflow(), operator{a.Session}) }

// operator restarts and deletes resources with the commands that a user would run.
type operator struct{ *session.Session }

func (o operator) Restart(ctx context.Context, r openstack.Restart) error {
	o.Printf("%s %s\n", face.Program, strings.Join(r.Args(), " "))
	return o.Execute(ctx, r.Args())
}

func (o operator) Delete(ctx context.Context, ids []string) error {
	return o.Execute(ctx, append([]string{"crm", "configure", "delete"}, ids...))
}

// serveTask reads another node's request from standard input, and writes the result to standard
// output. The node daemon runs it.
func (a *app) serveTask(ctx context.Context) error {
	var q ops.DeployCloud
	if err := json.NewDecoder(a.Stdin).Decode(&q); err != nil {
		return face.Failf(face.BadData, "read the request: %v", err)
	}
	var output, warnings strings.Builder
	dep := a.deployer()
	dep.Progress = (&face.Env{Stdout: &output, Stderr: &warnings}).PrintEvent
	result, err := dep.PerformTask(ctx, q)
	result.Output, result.Warnings = output.String(), warnings.String()
	if err != nil {
		result.Error, result.Code = face.Describe(err), int(face.CodeOf(err))
	}
	return json.NewEncoder(a.Stdout).Encode(result)
}
