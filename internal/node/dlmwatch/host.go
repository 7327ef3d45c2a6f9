package dlmwatch

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mainstay/internal/host/hostfs"
	"mainstay/lockspace"
	"mainstay/ops"
)

const (
	daemonName = "dlm_controld"
	configDir  = "/sys/kernel/config/dlm/cluster"
	systemPath = "/usr/local/sbin:/usr/sbin:/usr/bin:/sbin"
)

func (w *Watcher) readProcess(name string) string {
	return w.read(fmt.Sprintf("/proc/%d/%s", w.pid, name))
}

// findDaemon searches all processes only if the known one is gone. A zombie has no command line.
func (w *Watcher) findDaemon() {
	if w.readProcess("comm") != daemonName || w.readProcess("cmdline") == "" {
		w.pid = hostfs.FindProcess(w.root, daemonName)
	}
}

// findProgram searches as execlp does, and returns "" if there is none.
func (w *Watcher) findProgram(name, searchPath string) string {
	if strings.Contains(name, "/") {
		searchPath = "/"
	}
	for _, dir := range filepath.SplitList(searchPath) {
		path := filepath.Join("/", dir, name)
		if info, err := os.Stat(w.root + path); err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0 {
			return path
		}
	}
	return ""
}

// runTool returns at the timeout, and starts no second dlm_tool until the first has exited. It must
// not kill it: a busy dlm_controld would die of SIGPIPE when it answers, and the node would be fenced.
func (w *Watcher) runTool(args ...string) (string, error) {
	path, hung := w.findProgram("dlm_tool", systemPath), fmt.Errorf("dlm_tool did not answer within %v", w.timeout)
	if path == "" {
		return "", errors.New("dlm_tool is not installed")
	}
	if w.toolBusy.Swap(true) {
		return "", hung
	}
	ctx, cancel := context.WithTimeout(context.Background(), w.timeout)
	defer cancel()
	var out []byte
	done := make(chan error, 1)
	go func() {
		c := exec.Command(w.root+path, args...)
		c.WaitDelay = time.Second
		var err error
		out, err = c.Output()
		w.toolBusy.Store(false)
		done <- err
	}()
	select {
	case <-ctx.Done():
		return "", hung
	case err := <-done:
		if err != nil {
			return "", fmt.Errorf("dlm_tool %s: %w", args[0], err)
		}
		return string(out), nil
	}
}

// addSettings describes the running dlm_controld.
func (w *Watcher) addSettings(f *ops.DLMFacts) {
	f.NeedsSCTP = w.read(configDir+"/protocol") == "0" && slices.ContainsFunc(w.glob(configDir+"/comms/*/addr_list"), func(path string) bool {
		return strings.Contains(w.read(path), "\n")
	})
	for _, unit := range []string{"dlm.service", "lvmlockd.service", "lvmlocks.service"} {
		if len(w.glob("/etc/systemd/system/*.target.wants/"+unit)) > 0 && hostfs.Exists(w.root+"/run/systemd/system") {
			f.EnabledUnits = append(f.EnabledUnits, unit)
		}
	}
	if f.Unverified == "" { // otherwise the round would wait for a second timeout
		config, err := w.runTool("dump_config")
		switch enabled, known := lockspace.IsFencingEnabled(config); {
		case err != nil:
			f.Unverified = err.Error()
		case !known:
			f.Unverified = "dlm_tool dump_config does not report enable_fencing"
		default:
			f.FencingDisabled = !enabled
		}
	}
	if !f.FencingDisabled {
		f.HelperProblem = w.checkHelper()
	}
}

// maxHelperSize is far above the size of DLM's own helper, and far below that of this program.
const maxHelperSize = 1 << 20

// checkHelper finds the fence helper as the running dlm_controld would.
func (w *Watcher) checkHelper() string {
	name := lockspace.FenceHelper(w.read("/etc/dlm/dlm.conf"))
	environment, err := os.ReadFile(fmt.Sprintf("%s/proc/%d/environ", w.root, w.pid))
	if name == "" || err != nil { // it has just exited
		return ""
	}
	searchPath := "/bin:/usr/bin" // the default of execlp
	for variable := range strings.SplitSeq(string(environment), "\x00") {
		if value, ok := strings.CutPrefix(variable, "PATH="); ok {
			searchPath = value
		}
	}
	path := w.findProgram(name, searchPath)
	if path == "" {
		return "dlm_controld cannot find " + name
	}
	if info, err := os.Stat(w.root + path); err == nil && info.Size() < maxHelperSize && strings.Contains(w.read(path), "libstonithd") {
		return path + " needs Pacemaker's fencer"
	}
	return ""
}

func (w *Watcher) glob(pattern string) []string {
	paths, _ := filepath.Glob(w.root + pattern) // the patterns are valid
	for i := range paths {
		paths[i] = strings.TrimPrefix(paths[i], w.root)
	}
	return paths
}
