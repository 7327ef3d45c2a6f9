package crmshell

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"

	"mainstay/cib"
	"mainstay/internal/compat/crmsimulate"
	"mainstay/internal/face"
	"mainstay/shell/crm"
)

// configure carries out a line of the configure level.
func (s *Shell) configure(ctx context.Context, line string) error {
	return s.handleReply(ctx, s.pending.Run(strings.TrimLeft(line, " \t")))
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
		return s.editText(ctx, e)
	case crm.LoadFile:
		text, err := s.Input(e.Name)
		if err != nil {
			return err
		}
		if e.XML {
			return s.handleReply(ctx, s.pending.LoadedXML(string(text), e.Mode))
		}
		return s.handleReply(ctx, s.pending.Loaded(string(text), e.Mode))
	case crm.SaveFile:
		if e.Name == "-" {
			s.Printf("%s", e.Text)
			return nil
		}
		if err := s.Outside("file " + e.Name); err != nil {
			return err
		}
		if err := face.Save(e.Name, []byte(e.Text), 0o600); err != nil {
			return &face.Failure{Code: face.CantCreate, Err: err}
		}
	case crm.Simulate:
		env := *s.Env
		env.Stdin = strings.NewReader(string(e.Root.AppendXML(nil, true)))
		if code := crmsimulate.Tool(ctx, &env, append([]string{"--simulate", "--xml-pipe"}, strings.Fields(e.Options)...)); code != face.OK {
			return face.Silent(code)
		}
	case crm.Quit:
		return s.up(ctx)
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
	if err := s.Submit(ctx, edits); err != nil {
		if s.terminal != nil {
			s.reportError(err)
			err = face.Silent(face.CodeOf(err))
			s.Errorf("commit failed; your changes are still pending: use \"show changed\" to list them, \"edit\" to correct them, \"save FILE\" to save them, or \"refresh\" to discard them\n")
		}
		return err
	}
	root, err := s.CIB(ctx)
	if err != nil {
		return err
	}
	s.pending.Committed(root)
	return nil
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
		if err := s.RunEditor(ctx, name); err != nil {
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
