package crmshell

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/text/bounded"
	"mainstay/shell/crm"
)

// pipeThrough returns what a program makes of a text.
func (s *Shell) pipeThrough(ctx context.Context, text string, argv ...string) (string, error) {
	if err := s.Outside("the program " + argv[0]); err != nil {
		return "", err
	}
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Stdin, cmd.Stderr = strings.NewReader(text), s.Stderr
	output, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(argv, " "), err)
	}
	return string(output), nil
}

// readSource returns the content of a file or of an HTTP URL.
func (s *Shell) readSource(ctx context.Context, source string) ([]byte, error) {
	if !strings.HasPrefix(source, "http://") && !strings.HasPrefix(source, "https://") {
		return s.Input(strings.TrimPrefix(source, "file://"))
	}
	if err := s.Outside(source); err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, source, nil)
	if err != nil {
		return nil, err
	}
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, face.Failf(face.NoInput, "%s: %s", request.URL.Redacted(), response.Status)
	}
	return bounded.ReadAll(response.Body)
}

// saveFile writes a file that the user named; "-" is standard output.
func (s *Shell) saveFile(name, text string) error {
	if name == "-" {
		s.Printf("%s", text)
		return nil
	}
	if err := s.Outside("file " + name); err != nil {
		return err
	}
	if err := hostfs.Save(name, []byte(text), 0o600); err != nil {
		return &face.Failure{Code: face.CantCreate, Err: err}
	}
	return nil
}

// drawGraph writes the graph of a configuration. Formats other than dot need Graphviz.
func (s *Shell) drawGraph(ctx context.Context, root *cib.Elem, args crm.Arguments) (err error) {
	text := crm.Dot(root)
	if format := cmp.Or(args.Get("FORMAT"), "dot"); format != "dot" {
		if text, err = s.pipeThrough(ctx, text, "dot", "-T"+format); err != nil {
			return err
		}
	}
	return s.saveFile(cmp.Or(args.Get("FILE"), "-"), text)
}
