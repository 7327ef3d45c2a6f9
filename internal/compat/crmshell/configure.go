package crmshell

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/internal/face/session"
	"mainstay/internal/pure/ownership"
	"mainstay/internal/workflow/settle"
	"mainstay/shell/crm"
)

// configureForms are the commands of the configure level that need more than the working copy.
func configureForms() []form {
	assisting := func(change func(*crm.Session, []string) crm.Reply) action {
		return func(s *Shell, ctx context.Context, args crm.Arguments) error {
			return s.handleReply(ctx, change(s.pending, args["RESOURCE"]))
		}
	}
	return []form{
		{"configure", "validate-all|validate_all RESOURCE", "", (*Shell).validateResource},
		{"configure", "graph [dot] [FILE] [FORMAT]", "", func(s *Shell, ctx context.Context, args crm.Arguments) error {
			if args.Has("FILE") && !args.Has("dot") {
				return unsupported("graph "+args.Get("FILE"), "use \"graph dot [FILE [FORMAT]]\"")
			}
			return s.drawGraph(ctx, s.pending.Root(), args)
		}},
		{"configure", "rsctest [OPTION…]", "", refusing("rsctest starts resources without the cluster's knowledge",
			"use \"validate-all RESOURCE\", or \"maintenance action RESOURCE start\" on the node to test")},
		{"assist", "weak-bond|weak_bond RESOURCE RESOURCE…", "", assisting((*crm.Session).WeakBond)},
		{"assist", "template RESOURCE…", "", assisting((*crm.Session).ShareTemplate)},
	}
}

func (s *Shell) validateResource(ctx context.Context, args crm.Arguments) error {
	root := s.pending.Root()
	rsc, err := needPrimitive(resolve.New(root, s.Now()), root, args.Get("RESOURCE"))
	if err != nil {
		return err
	}
	return s.callResource(ctx, root, rsc, "validate-all")
}

// spellOut replaces an abbreviation or alias at the start of a line of the configure level.
func spellOut(line string) string {
	word, rest := crm.CutWord(line)
	name := word
	if !crm.IsStatement(word) {
		name = expandName("configure", word)
	}
	if name == "resource" {
		name = "primitive"
	}
	if id, ok := strings.CutPrefix(strings.TrimLeft(rest, " \t"), "id="); ok && crm.IsStatement(name) && name != "node" && !strings.HasSuffix(name, "_defaults") {
		return name + " " + id
	}
	if name == word {
		return line
	}
	return name + rest
}

// configure carries out a line of the configure level.
func (s *Shell) configure(ctx context.Context, line string) error {
	line = strings.TrimLeft(spellOut(line), " \t")
	if word, rest := crm.CutWord(line); word == "delete" || word == "rm" {
		return s.deleteObjects(ctx, crm.Words(word + rest)[1:])
	} else if word == "rename" && !s.force {
		if err := s.checkStopped(ctx, word, line); err != nil {
			return err
		}
	}
	if slices.Equal(crm.Words(line), []string{"erase"}) {
		if err := s.checkErase(ctx); err != nil {
			return err
		}
	}
	return s.handleReply(ctx, s.pending.Run(line))
}

// stopBeforeDelete stops the active resources of a forced delete while their constraints still
// order the stops. As in crmsh, this commits the pending changes.
func (s *Shell) stopBeforeDelete(ctx context.Context, line string) error {
	trial := *s.pending
	if s.CIBFile() != "" || s.Node != nil || cib.HasErrors(trial.Run(line).Problems) {
		return nil
	}
	live, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	var edits []cib.Edit
	root := s.pending.Root()
	for _, id := range intent.Resources(root) {
		p := intent.Resource(root, id)
		if p.Elem.Name() == "primitive" && intent.Resource(trial.Root(), id) == nil && len(s.ActiveOn(live, id)) > 0 && intent.Resource(live, id) != nil {
			edits = append(edits, intent.SetResource(intent.Resource(live, id), intent.Meta, "target-role", "Stopped").Edits...)
		}
	}
	if len(edits) == 0 {
		return nil
	}
	if err := s.commit(ctx); err != nil {
		return err
	}
	if err := s.Carry(ctx, live, edits); err != nil {
		return err
	}
	if _, err := settle.Await(ctx, s.Workflow(), session.DefaultTimeout); err != nil {
		return err
	}
	return s.refresh(ctx)
}

// handleReply prints a reply of the configure level and performs its effect.
func (s *Shell) handleReply(ctx context.Context, r crm.Reply) error {
	s.Printf("%s", r.Text)
	wrong := 0
	for _, p := range r.Problems {
		if p.Severity == cib.Error {
			wrong++
		}
		text := p.Msg
		if p.Remedy != "" {
			text += "\n    remedy: " + p.Remedy
		}
		s.Errorf("%s: %s\n", strings.ToUpper(p.Severity.String()), text)
	}
	if wrong > 0 {
		s.failed = true
		return face.Silent(face.BadData)
	}
	switch e := r.Effect.(type) {
	case crm.Commit:
		return s.commit(ctx)
	case crm.Refresh:
		if s.terminal != nil && !s.force && s.pending.Changed() {
			if sure, err := s.ask("All changes will be dropped. Do you want to proceed"); err != nil || !sure {
				return ignoreInterrupt(err)
			}
		}
		return s.refresh(ctx)
	case crm.EditText:
		if e.Filter == "" {
			return s.editText(ctx, e)
		}
		text, err := s.pipeThrough(ctx, e.Text, "/bin/sh", "-c", e.Filter)
		if err != nil {
			return err
		}
		return s.handleReply(ctx, s.pending.Edited(e, text))
	case crm.LoadFile:
		text, err := s.readSource(ctx, e.Name)
		if err != nil {
			return err
		}
		if e.XML {
			return s.handleReply(ctx, s.pending.LoadedXML(string(text), e.Mode))
		}
		return s.handleReply(ctx, s.pending.Loaded(string(text), e.Mode))
	case crm.SaveFile:
		return s.saveFile(e.Name, e.Text)
	case crm.Simulate:
		root, options := e.Root, strings.Fields("--simulate "+e.Options)
		if s.status != nil && (len(s.status.changes) > 0 || s.status.origin != "live") {
			root, options = s.status.onto(root), append(options, s.status.failures...)
		}
		return s.simulate(ctx, root, s.Stdout, options...)
	case crm.Quit:
		return s.leaveConfigure(ctx)
	}
	return nil
}

// ignoreInterrupt drops the error of a prompt that was cancelled with Ctrl-C.
func ignoreInterrupt(err error) error {
	if errors.Is(err, errInterrupted) {
		return nil
	}
	return err
}

// commit sends the changes to the cluster, unless it changed meanwhile.
func (s *Shell) commit(ctx context.Context) error {
	edits := s.pending.Edits()
	if len(edits) == 0 {
		return nil
	}
	s.Seen = s.pending.Base()
	if err := s.SubmitDocument(ctx, edits, ownership.ScopeExact); err != nil {
		if s.terminal != nil {
			s.reportError(err)
			err = face.Silent(face.CodeOf(err))
			s.Errorf("commit failed; your changes are still pending: use \"show changed\" to list them, \"edit\" to correct them, \"save FILE\" to save them, or \"refresh\" to discard them\n")
		}
		return err
	}
	s.warnOfMissingAgents()
	for _, p := range s.Catalog().FindMistakes(s.pending.Base(), s.pending.Root()) {
		s.Errorf("WARNING: %s\n    remedy: %s\n", p.Msg, p.Remedy)
	}
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	s.pending.Committed(root)
	return nil
}

// warnOfMissingAgents names the packages that this node lacks for the pending resources. A file
// may be meant for another cluster.
func (s *Shell) warnOfMissingAgents() {
	if s.CIBFile() != "" {
		return
	}
	for _, n := range s.Catalog().ListMissing(s.pending.Base(), s.pending.Root()) {
		if hint := n.InstallHint(); hint != "" {
			s.Errorf("WARNING: agent %s is not installed on this node\n    remedy: %s\n", n, hint)
		}
	}
}

// refresh takes what the cluster has now.
func (s *Shell) refresh(ctx context.Context) error {
	root, err := s.CIB(ctx)
	if err == nil {
		s.pending.Refreshed(root)
	}
	return err
}

// editText lets the user's editor change a text. A text with mistakes is, on a
// terminal, edited again if the user wants to; else it stays in its file.
func (s *Shell) editText(ctx context.Context, e crm.EditText) error {
	name, err := s.WriteTempFile(e.Text)
	if err != nil {
		return err
	}
	for {
		if err := s.runEditor(ctx, name); err != nil {
			return err
		}
		text, err := s.Input(name)
		if err != nil {
			return err
		}
		err = s.handleReply(ctx, s.pending.Edited(e, string(text)))
		if err == nil {
			return os.Remove(name)
		}
		if s.terminal != nil {
			if again, _ := s.ask("Do you want to edit it again"); again {
				continue
			}
		}
		if len(bytes.TrimSpace(text)) == 0 {
			return errors.Join(err, os.Remove(name))
		}
		s.Errorf("nothing was changed; your edits are saved in %s\n", name)
		return err
	}
}
