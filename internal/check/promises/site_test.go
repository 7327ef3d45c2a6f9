package promises

import (
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"mainstay/internal/check/need"
)

// buildSite runs .ci/build-docs on a small manual, to which it adds the given files.
func buildSite(t *testing.T, extra map[string]string) (site, output string, err error) {
	t.Helper()
	need.Programs(t, "/usr/bin/mkdocs")
	need.Files(t, "mkdocs-material", "/usr/share/doc/mkdocs-material")
	files := map[string]string{
		"docs/README.md": "# Manual\n\n## Start\n\n- [First steps](page.md), and [Design](../DESIGN.md)\n",
		"docs/page.md": "# Page\n\n## Stop --all\n\n[all](../examples) [rules](../.ci/rules) [web](https://example.invalid/)\n\n" +
			"| A | B |\n| --- | --- |\n| `on\\|off` | `<node>` |\n\n" +
			"1. Run `[not](a-link)`:\n\n    ```\n    [nor](this)\n    ```\n\n2. Wait.\n",
		"DESIGN.md":      "# Design\n\n[back](docs/page.md#stop---all)\n",
		"examples/a.crm": "primitive a Dummy\n",
		".ci/rules":      "none\n",
	}
	maps.Copy(files, extra)
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	root := t.TempDir()
	if err := os.CopyFS(root, tree); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "../../../.ci/build-docs", root)
	cmd.Env = append(os.Environ(), "SOURCE_DATE_EPOCH=1700000000")
	out, err := cmd.CombinedOutput()
	return filepath.Join(root, "bin/site"), string(out), err
}

// siteFiles builds the small manual, and returns the contents of the site by name.
func siteFiles(t *testing.T) map[string]string {
	t.Helper()
	site, out, err := buildSite(t, nil)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	files := map[string]string{}
	err = filepath.Walk(site, func(path string, info fs.FileInfo, err error) error {
		if err != nil || info.IsDir() {
			return err
		}
		if info.Mode() != 0o644 || info.ModTime().Unix() != 1700000000 {
			t.Errorf("not a regular file from SOURCE_DATE_EPOCH: %s", fs.FormatFileInfo(info))
		}
		data, err := os.ReadFile(path)
		files[strings.TrimPrefix(path, site+"/")] = string(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestSite(t *testing.T) {
	files := siteFiles(t)
	for name, texts := range map[string][]string{
		"page.html": {`href="source/examples.html"`, `href="source/ci/rules.txt"`,
			"<code>on|off</code>", "<code>&lt;node&gt;</code>", "[not](a-link)", "[nor](this)"},
		"source/DESIGN.html":        {"First steps", `href="../page.html#stop---all"`, `src="../search/search_index.js"`},
		"source/examples.html":      {`href="examples/a.crm.txt"`},
		"source/examples/a.crm.txt": {"primitive a Dummy"},
		"search/search_index.js":    {"page.html#stop---all"},
	} {
		for _, text := range texts {
			if !strings.Contains(files[name], text) {
				t.Errorf("%s lacks %s", name, text)
			}
		}
	}
	if !maps.Equal(files, siteFiles(t)) {
		t.Error("builds in two directories differ")
	}
}

func TestSiteGuards(t *testing.T) {
	for _, tc := range []struct {
		name  string
		files map[string]string
		want  []string
	}{
		{"sources", map[string]string{
			"docs/orphan.md": "# Orphan\n",
			"docs/page.md":   "[a](gone.md) [b](../examples/gone.crm) [c](../..) [d](orphan.md)\n1. Stop <node>.\n\n   Wait.\n",
		}, []string{
			"docs/orphan.md: not in the navigation",
			"docs/page.md:1: broken link: gone.md",
			"docs/page.md:1: broken link: ../examples/gone.crm",
			"docs/page.md:1: broken link: ../..",
			"docs/page.md:2: put <node> in backquotes",
			"docs/page.md:4: indent by four spaces",
		}},
		{"warning of MkDocs", map[string]string{"DESIGN.md": "[a][b]\n\n[b]: gone.md\n"}, []string{"mkdocs failed", "gone.md"}},
		{"built files", map[string]string{
			"docs/page.md": `[a](#gone) <a href="gone.html">b</a> ![c](https://example.invalid/c.png) ![d](d.svg)` +
				`<script src="//example.invalid/e.js"></script>`,
			"docs/d.svg": `<svg><style>@import "https://example.invalid/f.css"; a { fill: url(//example.invalid/g) }</style></svg>`,
		}, []string{
			"page.html: broken anchor: #gone",
			"source/DESIGN.html: broken anchor: ../page.html#stop---all",
			"page.html: broken link: gone.html",
			"page.html: remote asset: https://example.invalid/c.png",
			"page.html: remote asset: //example.invalid/e.js",
			"d.svg: remote asset: https://example.invalid/f.css",
			"d.svg: remote asset: //example.invalid/g",
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			site, out, err := buildSite(t, tc.files)
			if err == nil {
				t.Error("the build succeeded")
			}
			for _, want := range tc.want {
				if !strings.Contains(out, want) {
					t.Errorf("the output lacks %q:\n%s", want, out)
				}
			}
			if _, err := os.Stat(site); err == nil {
				t.Error("the failed build left a site")
			}
		})
	}
}
