// Package dist holds the web console's page as browsers get it, and serves it. The files in
// page are made of the sources in internal/console/ui by "make console", and committed, so
// that building Mainstay needs Go alone.
package dist

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strconv"
	"strings"
)

//go:embed page
var files embed.FS

// Policy is the Content-Security-Policy of the page: everything comes from the node that
// serves it, and no text ever becomes markup or script.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'"

// Page serves "/" and, below "/page/", what that needs.
type Page struct {
	index, policy string
	files         map[string]file // by path
}

// file is one file of the page, compressed once and not for each asker.
type file struct {
	kind          string
	plain, packed []byte
}

// New reads the page. Its files are served below a name that is made of all their contents:
// browsers may keep them for good, and a page of another version never mixes with them.
// Consoles are the addresses of the nodes, which the page may ask whether they are alive.
func New(consoles ...string) (*Page, error) {
	found, names, sum := map[string][]byte{}, []string{}, sha256.New()
	err := fs.WalkDir(files, "page", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := files.ReadFile(name)
		fmt.Fprintf(sum, "%s %d\n", name, len(text))
		sum.Write(text)
		found[name] = text
		names = append(names, name)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot read the embedded console files: %w", err)
	}
	root := "/page/" + hex.EncodeToString(sum.Sum(nil))[:16]
	p := &Page{policy: policyFor(consoles), files: map[string]file{}}
	for _, name := range names {
		to, text := root+strings.TrimPrefix(name, "page"), found[name]
		if name == "page/index.html" {
			p.index, text = to, bytes.ReplaceAll(text, []byte("{{root}}"), []byte(root))
		}
		packed, err := pack(text)
		if err != nil {
			return nil, fmt.Errorf("cannot compress %s: %w", name, err)
		}
		p.files[to] = file{kind: kindOf(name), plain: text, packed: packed}
	}
	return p, nil
}

// policyFor widens Policy by the one path of the other nodes.
func policyFor(consoles []string) string {
	const own = "connect-src 'self'"
	sources := own
	for _, at := range consoles {
		if _, port, v6 := strings.Cut(at, "]"); v6 { // a policy cannot name an IPv6 address
			at = "https://*" + port
		}
		sources += " " + at + "/alive"
	}
	return strings.Replace(Policy, own, sources, 1)
}

// kindOf names a file's type; the table of the machine may lack it.
func kindOf(name string) string {
	switch path.Ext(name) {
	case ".html":
		return "text/html; charset=utf-8"
	case ".svg":
		return "image/svg+xml"
	}
	return "text/javascript; charset=utf-8"
}

func pack(text []byte) ([]byte, error) {
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(text); err != nil {
		return nil, err
	}
	err = w.Close()
	return out.Bytes(), err
}

// ServeHTTP answers with the page or one of its files.
func (p *Page) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	if r.URL.Path == "/alive" { // asked by the page of another node
		h.Set("Cache-Control", "no-store")
		w.WriteHeader(http.StatusNoContent)
		return
	}
	h.Set("Content-Security-Policy", p.policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	name := r.URL.Path
	if name == "/" {
		name = p.index
	}
	f, ok := p.files[name]
	if !ok {
		h.Set("Cache-Control", "no-store")
		http.NotFound(w, r)
		return
	}
	h.Set("Content-Type", f.kind)
	h.Set("Vary", "Accept-Encoding")
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	if name == p.index {
		h.Set("Cache-Control", "no-cache")
	}
	text := f.plain
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		text = f.packed
	}
	h.Set("Content-Length", strconv.Itoa(len(text)))
	w.Write(text) // an error here means that the asker left
}
