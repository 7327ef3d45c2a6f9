package crmtools

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
)

// shadowOptions are crm_shadow's.
type shadowOptions struct {
	*reply
	command, name     string
	force, batch, all bool
	validateWith      string
}

// crmShadow is crm_shadow: copies of the configuration to try changes on. A copy is
// a file that all tools work on while $CIB_shadow names it.
func crmShadow(ctx context.Context, env *face.Env, args []string) face.Code {
	f := newFlags(env, "test configuration changes on a shadow copy of the CIB")
	o := &shadowOptions{reply: f.withOutput(args)}
	for _, c := range [][4]string{
		{"which", "w", "", "print the name of the active shadow copy"}, {"display", "p", "", "print the active shadow copy"},
		{"edit", "E", "", "edit the active shadow copy with $EDITOR"}, {"diff", "d", "", "show the changes in the active shadow copy"},
		{"file", "F", "", "print the path of the active shadow copy"}, {"create", "c", "=", "create a shadow copy of the cluster's configuration"},
		{"create-empty", "e", "=", "create an empty shadow copy"}, {"commit", "C", "=", "replace the cluster's configuration with a shadow copy"},
		{"delete", "D", "=", "delete a shadow copy"}, {"reset", "r", "=", "recreate a shadow copy from the cluster's configuration"}, {"switch", "s", "=", "switch to another shadow copy"},
	} {
		f.command(c, func(v string) { o.command, o.name = c[0], v })
	}
	f.BoolVarP(&o.force, "force", "f", false, "override safety checks")
	f.BoolVarP(&o.batch, "batch", "b", false, "do not start a shell")
	f.BoolVarP(&o.all, "all", "a", false, "also commit the status section (with --commit)")
	f.StringVarP(&o.validateWith, "validate-with", "v", "", "schema version to use (with --create-empty)")
	if code, done := f.parse(args); done {
		return code
	}
	if f.NArg() > 0 && (o.name != "" || env.Getenv("CIB_shadow") != "") { // the peer misses the copy first
		return f.stray()
	}
	if o.command == "" {
		env.Errorf("%s", f.helpText())
		return face.Usage
	}
	err := o.run(ctx)
	if err != nil && !silent(err) {
		o.note("%s", message(err))
	}
	return o.end(face.Silent(face.CodeOf(err)))
}

// run does what was asked.
func (o *shadowOptions) run(ctx context.Context) error {
	live := *o.env
	live.Getenv = func(name string) string {
		if name == "CIB_shadow" {
			return ""
		}
		return o.env.Getenv(name)
	}
	active := o.env.Getenv("CIB_shadow")
	if active != "" && o.name != active && !o.force && slices.Contains([]string{"create-empty", "reset", "commit", "delete"}, o.command) {
		return refuse(face.Usage, "The supplied shadow instance (%s) is not the same as the active one (%s).\n"+
			"  To prevent accidental destruction of the cluster, the --force flag is required in order to proceed.", o.name, active)
	}
	switch o.command {
	case "create", "create-empty", "reset":
		return o.create(ctx, &live)
	case "commit":
		return o.commit(ctx, &live)
	case "delete":
		return o.remove()
	case "switch":
		if _, err := face.ReadCIB(o.path(o.name)); err != nil {
			return refuse(face.NoSuch, "Could not access shadow instance '%s': No such file or directory", o.name)
		}
		o.hint("To switch to the named shadow instance,")
		return nil
	}
	if active == "" {
		return refuse(face.NoSuch, "No active shadow configuration defined")
	}
	shadow := element("shadow", "instance", active)
	switch o.command {
	case "which":
		o.printf("%s\n", active)
		o.add(shadow)
		return nil
	case "file":
		o.printf("%s\n", o.path(active))
		o.add(shadow.With("file", o.path(active)))
		return nil
	case "edit":
		return o.edit(ctx, o.path(active))
	}
	return o.display(ctx, &live, active)
}

// display prints the active copy, or its differences from the cluster's CIB.
func (o *shadowOptions) display(ctx context.Context, live *face.Env, active string) error {
	shadow := element("shadow", "instance", active)
	var before *cib.Elem
	if o.command == "diff" { // with what it is a copy of
		var err error
		if before, err = live.CIB(ctx); errors.Is(err, client.ErrNoDaemon) {
			return refuse(face.Disconnected, "Could not connect to CIB: Transport endpoint is not connected")
		} else if err != nil {
			return err
		}
	}
	root, err := face.ReadCIB(o.path(active))
	if err != nil {
		return refuse(face.NoSuch, "Could not access shadow instance '%s': No such file or directory", active)
	}
	if o.command == "display" {
		o.printf("%s", document(root))
		o.add(shadow.Append(o.cdata("content", string(document(root)))))
		return nil
	}
	d := cib.Diff(before, root)
	if d == nil {
		o.add(shadow)
		return nil
	}
	o.add(shadow.Append(o.cdata("xml-patchset", string(document(d)))))
	o.printf("%s", document(d))
	return face.Silent(face.Error)
}

// path is where a copy is.
func (o *shadowOptions) path(name string) string { return face.ShadowFile(o.env.Getenv, name) }

// create makes a copy.
func (o *shadowOptions) create(ctx context.Context, live *face.Env) error {
	_, err := os.Stat(o.path(o.name))
	there := err == nil
	switch {
	case o.command == "reset" && !there && !o.force:
		return refuse(face.NoSuch, "Could not access shadow instance '%s': No such file or directory", o.name)
	case o.command != "reset" && there && !o.force:
		return refuse(face.CantCreate, "A shadow instance '%s' already exists.\n  To prevent accidental destruction of the cluster, the --force flag is required in order to proceed.", o.name)
	}
	var root *cib.Elem
	if o.command == "create-empty" {
		root = cib.Empty().With("crm_feature_set", peerFeatureSet)
		if o.validateWith != "" {
			root = root.With("validate-with", o.validateWith)
		}
		o.printf("Created new %s configuration\n", root.Get("validate-with"))
	} else if root, err = live.CIB(ctx); err != nil {
		return err
	}
	if err := hostfs.WriteFile(o.path(o.name), root.AppendXML(nil, true), 0o600); err != nil {
		return refuse(face.CantCreate, "Could not write the shadow instance: %v", err)
	}
	o.hint("A new shadow instance was created.  To begin using it")
	return nil
}

// hint tells how a copy becomes the active one.
func (o *shadowOptions) hint(what string) {
	o.printf("Setting up shadow instance\n")
	o.instruct(fmt.Sprintf("%s paste the following into your shell:\n  CIB_shadow=%s ; export CIB_shadow\n", what, o.name))
}

// instruct prints what the user has to do next.
func (o *shadowOptions) instruct(text string) {
	o.printf("%s", text)
	o.add(named("instruction", "", text))
}

// commit makes a copy the configuration.
func (o *shadowOptions) commit(ctx context.Context, live *face.Env) error {
	if !o.force {
		return refuse(face.Usage, "%s", dangerousText)
	}
	root, err := face.ReadCIB(o.path(o.name))
	if err != nil {
		return refuse(face.NoSuch, "Could not access shadow instance '%s': No such file or directory", o.name)
	}
	e := cib.Edit{Op: cib.OpReplace, Scope: "configuration", Elem: root.Child("configuration")}
	if o.all {
		e = cib.Edit{Op: cib.OpReplace, Elem: root}
	}
	if err := edit(ctx, live, []cib.Edit{e}); err != nil {
		return err
	}
	o.instruct(unsetHint)
	return nil
}

// unsetHint stands below what ends the use of a copy.
const unsetHint = "Please remember to unset the CIB_shadow variable by pasting the following into your shell:\n  unset CIB_shadow\n"

// remove deletes a copy.
func (o *shadowOptions) remove() error {
	if !o.force {
		return refuse(face.Usage, "%s", dangerousText)
	}
	if err := os.Remove(o.path(o.name)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return refuse(face.CantCreate, "Could not remove shadow instance '%s': %v", o.name, err)
	}
	o.instruct(unsetHint)
	return nil
}

// edit lets the user change a copy.
func (o *shadowOptions) edit(ctx context.Context, file string) error {
	editor := o.env.Getenv("EDITOR")
	if editor == "" {
		return refuse(face.NotConfigured, "No value for EDITOR defined")
	}
	c := exec.CommandContext(ctx, "/bin/sh", "-c", editor+" \"$1\"", editor, file)
	c.Stdin, c.Stdout, c.Stderr = o.env.Stdin, o.env.Stdout, o.env.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("the editor %s failed: %w", editor, err)
	}
	return nil
}
