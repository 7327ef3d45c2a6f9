package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"mainstay/internal/check/need"
	"mainstay/internal/face"
)

// many is a document with n resources.
func many(n int) string {
	var b strings.Builder
	b.WriteString(`<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>`)
	for i := range n {
		fmt.Fprintf(&b, `<primitive id="r%d" class="ocf" provider="heartbeat" type="Dummy"/>`, i)
	}
	b.WriteString(`</resources><constraints>`)
	for i := range n {
		fmt.Fprintf(&b, `<rsc_location id="l%d" rsc="r%d" node="n%d" score="5"/>`, i, i, i%3)
	}
	b.WriteString(`</constraints></configuration><status/></cib>`)
	return b.String()
}

// The cost of a change grows with the configuration, not with its square. Memory is
// measured: it is the same on a busy machine.
func TestCostGrowsWithSize(t *testing.T) {
	need.Files(t, "resource-agents", "/usr/lib/ocf/resource.d/heartbeat/Dummy")
	for _, c := range []struct {
		name  string
		args  []string
		stdin func(n int) string
	}{
		{"one more by load", []string{"configure", "load", "-q", "-"}, func(int) string { return "primitive one Dummy\n" }},
		{"all by text", []string{"configure", "load", "-q", "-"}, func(n int) string {
			var b strings.Builder
			for i := range n {
				fmt.Fprintf(&b, "primitive t%d Dummy meta target_role=Stopped\nlocation tl%d t%d 5: n7\n", i, i, i)
			}
			return b.String()
		}},
		{"all by XML", []string{"configure", "load", "-q", "-"}, func(n int) string { return strings.ReplaceAll(many(n), `id="r`, `description="x" id="r`) }},
		{"a here-document", []string{"crm", "configure"}, func(n int) string {
			var b strings.Builder
			for i := range n {
				fmt.Fprintf(&b, "primitive h%d Dummy\n", i)
			}
			return b.String()
		}},
		{"difference", []string{"configure", "diff", "-q", "-"}, func(int) string { return "primitive one Dummy\n" }},
		{"show", []string{"configure", "show"}, func(int) string { return "" }},
	} {
		cost := func(n int) float64 {
			name := filepath.Join(t.TempDir(), "cib.xml")
			if err := os.WriteFile(name, []byte(many(n)), 0o600); err != nil {
				t.Fatal(err)
			}
			_, env, out := serve(t)
			env.Getenv = func(v string) string { return map[string]string{"CIB_file": name}[v] }
			env.Stdin = strings.NewReader(c.stdin(n))
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if code := Run(t.Context(), env, append([]string{"mainstay"}, c.args...)); code != face.OK {
				t.Fatalf("%s: exit %d\n%.2000s", c.name, code, out)
			}
			runtime.ReadMemStats(&after)
			return float64(after.TotalAlloc - before.TotalAlloc)
		}
		cost(10) // warm up
		if small, large := cost(250), cost(2000); large > 16*small {
			t.Errorf("%s: 8 times the resources take %.1f times the memory", c.name, large/small)
		}
	}
}

// A configuration that is too large for a cluster is refused at once, with its size and the limit.
func TestTooLarge(t *testing.T) {
	_, env, out := serve(t)
	for _, c := range []struct {
		text, says string
	}{
		{"primitive a Dummy description=" + strings.Repeat("x", 17<<20), "the limit is 16777216"},
		{"<configuration><resources><primitive id='a' class='ocf' provider='heartbeat' type='Dummy' description='" + strings.Repeat("x", 65<<20) + "'/></resources></configuration>", "the limit is 67108864"},
	} {
		out.Reset()
		env.Stdin = strings.NewReader(c.text)
		if code := Run(t.Context(), env, []string{"mainstay", "configure", "load", "-"}); code != face.BadData || !strings.Contains(out.String(), c.says) {
			t.Errorf("exit %d, want %d; said %.300s, want %s", code, face.BadData, out, c.says)
		}
	}
}
