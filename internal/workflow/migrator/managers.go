package migrator

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/errand"
	"mainstay/graph"
	"mainstay/internal/adapter/handover"
	"mainstay/internal/api/client"
	"mainstay/internal/text/words"
	"mainstay/internal/workflow/change"
	"mainstay/migration/cutover"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/sched"
)

// manager is the cluster manager that runs on this node.
type manager interface {
	query(ctx context.Context) (*cib.Elem, error)
	// checkIdle fails unless the manager has nothing left to do.
	checkIdle(ctx context.Context, root *cib.Elem) error
	// schedule runs the manager's own scheduler. The manager need not be running.
	schedule(ctx context.Context, root *cib.Elem) (*graph.Graph, error)
	setMaintenance(ctx context.Context, root *cib.Elem, value string) error
	// editOptions applies edits of the section crm_config.
	editOptions(ctx context.Context, root *cib.Elem, edits []cib.Edit) error
	setAttribute(ctx context.Context, a cutover.Attribute) error
	// addStatus merges elements into the status section.
	addStatus(ctx context.Context, elems ...*cib.Elem) error
	cleanUp(ctx context.Context, resource string) error
	replaceConfiguration(ctx context.Context, root, doc *cib.Elem) error
}

func (a *Agent) connect(m cutover.Manager) manager {
	if m == cutover.Pacemaker {
		return pacemaker{a.Host}
	}
	return mainstay{a.Client, a.Now}
}

type mainstay struct {
	client *client.Client
	now    func() time.Time
}

func (m mainstay) query(ctx context.Context) (*cib.Elem, error) { return m.client.CIB(ctx) }

func (m mainstay) checkIdle(ctx context.Context, root *cib.Elem) error {
	if list := errand.List(root); len(list) > 0 {
		return fmt.Errorf("an operation is in progress: %s", list[0].String())
	}
	if r, _ := procedure.Read(root); r != nil && r.State == ops.ProgressRunning {
		return fmt.Errorf("%s is in progress", procedure.Title(r.Kind))
	}
	return checkNoWork(m.schedule(ctx, root))
}

func checkNoWork(plan *graph.Graph, err error) error {
	if err != nil {
		return err
	}
	if work := plan.Work(); len(work) > 0 {
		return fmt.Errorf("the cluster has %s left, such as %s on %s", words.Plural(len(work), "action"), work[0].Key, work[0].Node)
	}
	return nil
}

func (m mainstay) schedule(_ context.Context, root *cib.Elem) (*graph.Graph, error) {
	return sched.Schedule(sched.Input{CIB: sched.Unreached(root), Now: m.now()}).Graph, nil
}

func (m mainstay) setMaintenance(ctx context.Context, root *cib.Elem, value string) error {
	return m.editOptions(ctx, root, cutover.SetMaintenance(root, value))
}

func (m mainstay) editOptions(ctx context.Context, root *cib.Elem, edits []cib.Edit) error {
	if len(edits) == 0 {
		return nil
	}
	base := cib.VersionOf(root)
	_, err := m.client.Edit(ctx, edits, &base)
	return err
}

func (m mainstay) setAttribute(ctx context.Context, a cutover.Attribute) error {
	return m.client.Tell(ctx, ops.SetAttribute{Node: a.Node, Name: a.Name, Value: a.Value, Sync: true})
}

func (m mainstay) addStatus(ctx context.Context, elems ...*cib.Elem) error {
	_, err := m.client.Edit(ctx, []cib.Edit{{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").Append(elems...)}}, nil)
	return err
}

func (m mainstay) cleanUp(ctx context.Context, resource string) error {
	return m.client.Tell(ctx, ops.Cleanup{Resource: resource})
}

func (m mainstay) replaceConfiguration(ctx context.Context, root, doc *cib.Elem) error {
	c := change.Parse(root, []byte(doc.String()), true)
	if c.Broken {
		return fmt.Errorf("cannot convert the configuration: %s", c.Problems[len(c.Problems)-1].Msg)
	}
	return m.editOptions(ctx, root, c.Edits)
}

// pacemaker uses Pacemaker's own tools, even while the usual names are Mainstay's.
type pacemaker struct{ host *handover.Host }

func (p pacemaker) run(ctx context.Context, tool string, args ...string) (string, error) {
	path, err := p.host.FindOriginalTool(tool)
	if err != nil {
		return "", err
	}
	return p.host.Run(ctx, append([]string{"env", "-u", "CIB_file", "-u", "CIB_shadow", path}, args...)...)
}

// withFile passes a document in a private directory, because it may contain passwords.
func withFile(doc *cib.Elem, use func(path string) error) error {
	dir, err := os.MkdirTemp("", "mainstay-migrate-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "input.xml")
	if err := os.WriteFile(path, []byte(doc.String()), 0o600); err != nil {
		return err
	}
	return use(path)
}

func (p pacemaker) query(ctx context.Context) (*cib.Elem, error) {
	text, err := p.run(ctx, "cibadmin", "--query")
	if err != nil {
		return nil, err
	}
	return cib.ParseString(text)
}

func (p pacemaker) checkIdle(ctx context.Context, root *cib.Elem) error {
	dc := root.Child("status").ChildID("node_state", root.Get("dc-uuid")).Get("uname")
	if dc == "" {
		return errors.New("no DC has been elected")
	}
	state, err := p.run(ctx, "crmadmin", "--status", dc)
	if err == nil && !strings.Contains(state, "S_IDLE") {
		return fmt.Errorf("the DC is busy: %s", strings.TrimSpace(state))
	}
	return err
}

func (p pacemaker) schedule(ctx context.Context, root *cib.Elem) (plan *graph.Graph, err error) {
	err = withFile(root, func(path string) error {
		if _, err := p.run(ctx, "crm_simulate", "--xml-file", path, "--run", "--quiet", "--save-graph", path+".graph"); err != nil {
			return err
		}
		text, err := os.ReadFile(path + ".graph")
		if err == nil {
			plan, err = graph.Parse(text)
		}
		return err
	})
	return plan, err
}

func (p pacemaker) setMaintenance(ctx context.Context, _ *cib.Elem, value string) error {
	action := "--update=" + value
	if value == "" {
		action = "--delete"
	}
	_, err := p.run(ctx, "crm_attribute", "--type", "crm_config", "--name", string(option.MaintenanceMode), action)
	return err
}

func (p pacemaker) editOptions(ctx context.Context, root *cib.Elem, edits []cib.Edit) error {
	after, err := cib.Apply(root, edits)
	if err != nil || len(edits) == 0 {
		return err
	}
	return p.update(ctx, "--replace", "crm_config", after.Path("configuration", "crm_config"))
}

func (p pacemaker) update(ctx context.Context, how, scope string, doc *cib.Elem) error {
	return withFile(doc, func(path string) error {
		_, err := p.run(ctx, "cibadmin", how, "--scope", scope, "--xml-file", path)
		return err
	})
}

func (p pacemaker) setAttribute(ctx context.Context, a cutover.Attribute) error {
	// Unlike attrd_updater, this tool tells Pacemaker 3.0.0 that a node is remote. Without that, the
	// attributes of a remote node never reach the CIB.
	_, err := p.run(ctx, "crm_attribute", "--lifetime=reboot", "--node="+a.Node, "--name="+a.Name, "--update="+a.Value)
	return err
}

func (p pacemaker) addStatus(ctx context.Context, elems ...*cib.Elem) error {
	return p.update(ctx, "--modify", "status", cib.New("status").Append(elems...))
}

func (p pacemaker) cleanUp(ctx context.Context, resource string) error {
	_, err := p.run(ctx, "crm_resource", "--cleanup", "--resource", resource)
	return err
}

func (p pacemaker) replaceConfiguration(ctx context.Context, _, doc *cib.Elem) error {
	return p.update(ctx, "--replace", "configuration", doc.Child("configuration"))
}

// chooseSchema finds a schema under which Pacemaker accepts a CIB of Mainstay, and returns the CIB
// in that schema. It prefers the one that the cluster had, and never uses one older than 3.0,
// because Mainstay has converted the configuration.
func (p pacemaker) chooseSchema(ctx context.Context, root *cib.Elem) (*cib.Elem, error) {
	var names []string
	if text, err := os.ReadFile(pacemakerCIB); err == nil {
		if old, err := cib.Parse(text); err == nil && old.Get("validate-with") >= "pacemaker-3" {
			names = append(names, old.Get("validate-with"))
		}
	}
	// Pacemaker refuses a feature set that is newer than its own, and ignores per-operation fail
	// counts in a document that has none. This one is older than that of Pacemaker 2.0.
	root = root.With("crm_feature_set", "3.0.14")
	var err error
	for _, name := range append(names, root.Get("validate-with"), "pacemaker-3.10", "pacemaker-3.7", "pacemaker-3.2") {
		doc := root.With("validate-with", name)
		_, rejected := p.schedule(ctx, doc)
		if rejected == nil {
			return doc, nil
		}
		if err == nil {
			err = rejected
		}
	}
	return nil, fmt.Errorf("the installed Pacemaker rejects the configuration: %w", err)
}
