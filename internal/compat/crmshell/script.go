package crmshell

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"mainstay/internal/face"
	"mainstay/internal/pure/errlimit"
	"mainstay/internal/text/bounded"
	"mainstay/internal/text/textfile"
	"mainstay/shell/crm"
)

// script carries out commands one a line, as they come: a here-document, a pipe, a file.
// A backslash at its end continues a line; where one is missing in a statement, its next
// line tells. Changes that are not committed at the end are committed then.
func (s *Shell) script(ctx context.Context, from io.Reader) error {
	from, err := decoded(bounded.NewReader(from))
	if err != nil {
		return err
	}
	in := bufio.NewScanner(from)
	in.Buffer(nil, 1<<24)
	var sts statements
	invalid := 0 // lines that are not commands
	whole, more := "", in.Scan()
	for n, begun := 1, 1; more; n++ {
		line := in.Text()
		whole += line
		if more = in.Scan(); in.Err() != nil { // the line may be incomplete
			return &face.Failure{Code: face.NoInput, Err: in.Err()}
		}
		lost := more && s.level == "configure" && crm.Continues(in.Text()) && strings.TrimSpace(whole) != ""
		if more && (crm.Unfinished(line) || lost) {
			whole += "\n"
			continue
		}
		if s.level != "configure" || !sts.add(spellOut(whole), begun) {
			s.define(ctx, &sts)
			err := s.line(ctx, whole)
			if errors.Is(err, errLeave) {
				break
			} else if err != nil {
				s.reportError(err)
			}
			if err != nil && !s.startsWithCommand(whole) {
				invalid++
			}
			if invalid > errlimit.Max {
				return face.Failf(face.Error, "stopped at line %d after %d unknown commands\n"+
					"  remedy: check that this is the intended file", n, invalid)
			}
		}
		whole, begun = "", n+1
	}
	s.define(ctx, &sts)
	if err := in.Err(); err != nil {
		return &face.Failure{Code: face.NoInput, Err: err}
	}
	return s.finish(ctx, nil)
}

// startsWithCommand reports whether the first word of a line exists at the current level.
func (s *Shell) startsWithCommand(line string) bool {
	word, _ := crm.CutWord(line)
	return slices.Contains(namesAt(s.level), expandName(s.level, word))
}

// decoded reads lines in UTF-8. Only what is in UTF-16 has to be there as a whole first.
func decoded(from io.Reader) (io.Reader, error) {
	in := bufio.NewReader(from)
	begin, _ := in.Peek(2) // an error comes again with the first line
	if len(begin) < 2 || begin[0] != 0 && begin[1] != 0 && begin[0] < 0xfe {
		if begin, _ = in.Peek(min(in.Buffered(), 3)); string(begin) == "\ufeff" {
			_, _ = in.Discard(len(begin)) // they are buffered
		}
		return in, nil
	}
	text, err := bounded.ReadAll(in)
	if err == nil {
		text, err = textfile.Decode(text)
	}
	if err != nil {
		return nil, &face.Failure{Code: face.NoInput, Err: err}
	}
	return strings.NewReader(string(text)), nil
}

// statements are those that follow each other without a command between them. They are
// taken in together: one may name what a later one defines, and thousands take no longer
// than a file of them.
type statements struct {
	text strings.Builder
	line int // of the first one
}

// add takes a line in, unless it is a command.
func (s *statements) add(line string, n int) bool {
	blank := strings.TrimSpace(line) == "" || strings.HasPrefix(strings.TrimSpace(line), "#")
	if !blank && !crm.IsStatement(line) {
		return false
	}
	if s.text.Len() == 0 {
		s.line = n
	}
	if !blank {
		s.text.WriteString(line)
	}
	s.text.WriteByte('\n')
	return true
}

// define takes the statements into the session. Those that are wrong are named and left out.
func (s *Shell) define(ctx context.Context, sts *statements) {
	if sts.text.Len() == 0 || s.pending == nil {
		return
	}
	r := s.pending.Define(sts.text.String())
	for i, p := range r.Problems {
		if p.Line > 0 {
			r.Problems[i].Msg = fmt.Sprintf("line %d: %s", p.Line+sts.line-1, p.Msg)
		}
	}
	sts.text.Reset()
	if err := s.handleReply(ctx, r); err != nil {
		s.reportError(err)
	}
}
