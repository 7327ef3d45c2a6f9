// Package gate tests the release gate's script in a repository with trivial stages.
package gate

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/check/need"
)

type repository struct {
	t   *testing.T
	dir string
}

// newRepository has the stages one, two and three. The second runs the given command.
func newRepository(t *testing.T, second string) repository {
	t.Parallel()
	need.Programs(t, "git")
	script, err := os.ReadFile("../../.ci/release-check")
	if err != nil {
		t.Fatal(err)
	}
	r := repository{t, t.TempDir()}
	r.succeeds("mkdir .ci bin; echo /bin/ >.gitignore; echo '$(CUTS) $(CASES)' >Makefile", "")
	stages := "# comment\n\none check echo one >>bin/ran\ntwo check echo two >>bin/ran; " + second + "\nthree bench echo three >>bin/ran\n"
	for name, text := range map[string][]byte{"release-check": script, "release-stages": []byte(stages)} {
		if err := os.WriteFile(filepath.Join(r.dir, ".ci", name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	r.succeeds("git init -q; commit", "")
	return r
}

func (r repository) run(script, want string, success bool) {
	r.t.Helper()
	const functions = `commit() { git add -A; git -c user.name=test -c user.email=test@localhost commit -qm change; }
		gate() { (export GATE=$BASHPID; exec bash .ci/release-check "$@"); }; export -f commit; `
	c := exec.CommandContext(r.t.Context(), "bash", "-ec", functions+script)
	c.Dir, c.Env = r.dir, []string{"PATH=" + os.Getenv("PATH")}
	if out, err := c.CombinedOutput(); (err == nil) != success || !strings.Contains(string(out), want) {
		r.t.Fatalf("%s: %v; want success %t and %q in:\n%s", script, err, success, want, out)
	}
}

func (r repository) succeeds(script, want string) { r.t.Helper(); r.run(script, want, true) }
func (r repository) fails(script, want string)    { r.t.Helper(); r.run(script, want, false) }

// ran checks which stages have run since the last call.
func (r repository) ran(stages string) {
	r.t.Helper()
	r.succeeds(`echo "[$(xargs <bin/ran)]"; : >bin/ran`, "["+stages+"]")
}

func TestResultsHoldUntilSourcesChange(t *testing.T) {
	r := newRepository(t, "true")
	r.succeeds("gate two", "two: passed")
	r.fails("gate --status", "2 of 3 stages have not passed")
	r.succeeds("gate", "has passed all 3 stages")
	r.ran("two one three")
	r.succeeds("commit; git clone -q . bin/clone; cd bin/clone; gate --status", "has passed all 3 stages")

	r.fails("touch fix; gate --status", "commit or remove")
	r.fails("commit; gate --status", "3 of 3")
	r.fails("gate --keep one two", "gives the reason")
	r.succeeds("gate --keep 'the fix concerns three' one two; gate", "the fix concerns three")
	r.ran("three")
	r.fails("touch another; commit; gate --status", "3 of 3")
}

func TestFailureIsNotRetriedOrKept(t *testing.T) {
	r := newRepository(t, "test -e fix")
	r.fails("gate", "two: FAILED")
	r.fails("gate", "1 of 3")
	r.ran("one two three")
	r.fails("touch fix; commit; gate --keep 'it is fixed' two", "has not passed")
	r.succeeds("gate", "has passed all")
}

func TestPassAfterFailureDoesNotQualify(t *testing.T) {
	r := newRepository(t, "! mkdir bin/once")
	r.fails("gate two", "two: FAILED")
	r.fails("gate two", "two: FLAKY")
	r.fails("gate two", "two: FLAKY")
	r.succeeds("ls bin/release-check/*/log | wc -l", "3")
}

func TestParametersCannotWeakenStage(t *testing.T) {
	newRepository(t, `echo "[$CUTS,$CASES]"`).succeeds("CUTS=1 CASES=dir gate two", "[,dir]")
}

func TestInterruptedRunResumes(t *testing.T) {
	r := newRepository(t, "if mkdir bin/once; then kill $GATE; tail -f /dev/null; fi")
	r.fails("gate", "interrupted")
	r.ran("one two")
	r.succeeds("gate", "has passed all")
	r.ran("two three")
}

func TestHangingStageIsEnded(t *testing.T) {
	newRepository(t, "tail -f /dev/null").fails("STAGE_LIMIT=0.2s gate two", "two: TIMEOUT")
}

func TestCommitDuringStageDiscardsResult(t *testing.T) {
	r := newRepository(t, "touch fix; commit")
	r.fails("gate two", "has moved")
	r.succeeds("! grep two .ci/release-results", "")
}

func TestUnknownStageRunsNothing(t *testing.T) {
	r := newRepository(t, "true")
	r.fails("gate one for", "the stages are: one two three")
	r.succeeds("test ! -e bin/ran", "")
}
