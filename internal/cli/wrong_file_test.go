package cli

import (
	"errors"
	"os"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
)

// fileReaders are commands whose last argument is a file.
const fileReaders = `mainstay configure validate
mainstay configure load
mainstay config check
mainstay rehearse
mainstay migrate check
mainstay site diff
mainstay openstack plan --root r --node n
mainstay openstack import-compute --root r
mainstay crm -f
mainstay crm configure load update
mainstay pcs cluster cib-push
crm_simulate -x
crm_verify -x
cibadmin -R -x
crm_diff -n cib.xml -o`

// A file that is given by mistake is refused with a short message.
func TestWrongFile(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name, text string) error { return os.WriteFile(name, []byte(text), 0o600) }
	err := errors.Join(write("cib.xml", string(cib.Empty().AppendXML(nil, true))),
		write("log", strings.Repeat("Jan 2 04:00:00 started\nsome words\n", 2000)),
		write("word", strings.Repeat("w", 100<<10)), write("image", ""), os.Truncate("image", 300<<20))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(fileReaders, "\n") {
		for file, want := range map[string]string{"image": "limit of 64 MiB", "log": "", "word": ""} {
			var out strings.Builder
			env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: facetest.Now,
				Getenv: func(name string) string { return map[string]string{"CIB_file": "cib.xml", "HOME": "."}[name] },
				Socket: "none.sock"}
			code := Run(t.Context(), env, append(strings.Fields(line), file))
			if code == 0 || out.Len() > 50<<10 || !strings.Contains(out.String(), want) {
				t.Errorf("%s %s: exit %d, %d bytes: %.200s", line, file, code, out.Len(), out.String())
			}
		}
	}
}
