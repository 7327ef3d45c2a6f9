package daemon

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"mainstay/internal/host"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node"
)

const (
	// booted is the entry of the run directory that tells boots of the machine apart. It is a link to
	// bootIDName. Releases without a journal read through the link and replace it with a file, which
	// shows that a journal from before a downgrade is outdated.
	booted     = "booted"
	bootIDName = "boot-id"
	// lastBootName is the file of the state directory that recognizes a boot whose run directory was
	// deleted. It holds the machine's lifeOf and the boot's ID.
	lastBootName = "last-boot"
	// stoppedBoot replaces that ID after a clean shutdown, when the run directory is dispensable.
	stoppedBoot = "stopped"
)

// bootOf names this boot of the machine; it tells whether an earlier daemon ran in it.
func bootOf(cfg Config, r host.Rand) (string, bool) {
	if old, err := os.ReadFile(filepath.Join(cfg.RunDir, booted)); err == nil && len(old) > 0 {
		return string(old), true
	}
	if boot, ok := rememberedBoot(cfg.StateDir); ok && boot != remoteBoot && boot != stoppedBoot {
		return boot, true
	}
	return node.NewUUID(r), false
}

// rememberedBoot returns what rememberBoot has stored since the machine booted.
func rememberedBoot(stateDir string) (string, bool) {
	text, _ := os.ReadFile(filepath.Join(stateDir, lastBootName)) // there is none before the first start
	life, boot, ok := strings.Cut(string(text), " ")
	return boot, ok && life != "" && life == lifeOf("/proc")
}

// rememberBoot does not wait for the disk: after a power failure the file means nothing.
func rememberBoot(stateDir, boot string) error {
	if old, ok := rememberedBoot(stateDir); ok && old == boot {
		return nil
	}
	return os.WriteFile(filepath.Join(stateDir, lastBootName), []byte(lifeOf("/proc")+" "+boot), 0o600)
}

// ranWithoutJournal reports whether the previous daemon of this boot was a release without a journal.
func ranWithoutJournal(runDir string) bool {
	info, err := os.Lstat(filepath.Join(runDir, booted))
	return err == nil && info.Mode().IsRegular()
}

// markBoot says to later daemons of this boot that one ran. One that could not start
// must not say so: what the cluster remembers of the machine is of an earlier boot.
func markBoot(cfg Config, boot string) {
	err := errors.Join(hostfs.WriteFile(filepath.Join(cfg.RunDir, bootIDName), []byte(boot), 0o644),
		hostfs.Symlink(bootIDName, filepath.Join(cfg.RunDir, booted)),
		os.RemoveAll(filepath.Join(cfg.RunDir, handoverName)), rememberBoot(cfg.StateDir, boot))
	if err != nil {
		cfg.Log.Error("cannot record this boot; a restarted daemon may not restore the operation history", "error", err)
	}
}

// unmarkBoot has the next daemon take the machine for one that has just booted.
func unmarkBoot(cfg Config) {
	for _, path := range []string{filepath.Join(cfg.StateDir, lastBootName), filepath.Join(cfg.RunDir, booted)} {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			cfg.Log.Error("cannot record that this node left the cluster; restart it only while the other nodes are online", "error", err)
		}
	}
}
