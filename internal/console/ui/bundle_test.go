// Package ui_test keeps what is made of the page's sources equal to what is committed: the
// bundle that browsers get, and the types that the page shares with package ops.
package ui_test

import (
	"bytes"
	"crypto/sha256"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var write = flag.Bool("write", false, "write what is committed anew instead of comparing it")

const (
	bundle = "../dist/page"
	remedy = "run \"make console\" and commit what it writes"
)

// TestBundle bundles the sources again: nobody commits a bundle that is old, or that was
// made of something else.
//
// The entry points main.tsx and pages.ts share all code of the first screen, so esbuild puts it
// into one chunk, app.js, which index.html loads directly.
func TestBundle(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: downloads and compiles esbuild")
	}
	made := t.TempDir()
	build := exec.Command("go", "tool", "-modfile=../../../tools.mod", "esbuild",
		"main.tsx", "pages/pages.ts", "layout.ts", "german/german.ts", "index.html", "icon.svg", "vendor/licences.txt", "--outdir="+made, "--entry-names=[name]",
		"--bundle", "--splitting", "--chunk-names=app", "--format=esm", "--target=es2022", "--minify", "--charset=utf8", "--log-level=warning",
		"--jsx=automatic", "--jsx-import-source=preact",
		"--loader:.css=text", "--loader:.html=copy", "--loader:.svg=copy", "--loader:.txt=copy")
	if out, err := build.CombinedOutput(); err != nil || bytes.Contains(out, []byte("[WARNING]")) { // go itself tells of its downloads
		t.Fatalf("esbuild: %v\n%s", err, out)
	}
	if err := os.Remove(filepath.Join(made, "main.js")); err != nil { // it only imports app.js
		t.Fatal(err)
	}
	if *write {
		if err := os.RemoveAll(bundle); err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(bundle, os.DirFS(made)); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, have := read(t, made), read(t, bundle)
	for name, text := range want {
		if !bytes.Equal(have[name], text) {
			t.Errorf("%s is not what the sources make; %s", filepath.Join(bundle, name), remedy)
		}
	}
	for name := range have {
		if _, ok := want[name]; !ok {
			t.Errorf("%s is made of nothing; %s", filepath.Join(bundle, name), remedy)
		}
	}
}

// TestVendor compares the packages of others with the checksums that were taken when they
// were fetched.
func TestVendor(t *testing.T) {
	list, err := os.ReadFile("vendor/sha256")
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]string{}
	for line := range strings.Lines(string(list)) {
		sum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		known[filepath.FromSlash(name)] = sum
	}
	for name, text := range read(t, "vendor") {
		if name == "sha256" || name == "fetch" {
			continue
		}
		if sum := fmt.Sprintf("%x", sha256.Sum256(text)); known[name] != sum {
			t.Errorf("vendor/%s has the checksum %s, vendor/sha256 says %q; vendor/fetch writes both", name, sum, known[name])
		}
		delete(known, name)
	}
	for name := range known {
		t.Errorf("vendor/%s is missing; vendor/fetch writes it", name)
	}
}

func read(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	out := map[string][]byte{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		out[name], err = os.ReadFile(filepath.Join(dir, name))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out
}
