package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/api/client"
	"mainstay/internal/host/hostfs"
	"mainstay/internal/node/rekey"
	"mainstay/ops"
)

// The files, in the run directory, that hold a keyRecord.
const (
	keyRecordFile       = "keys.json"
	remoteKeyRecordFile = "remote-keys.json"
)

// keyRecord identifies the keys that a daemon uses, so that a check notices a replaced key file.
type keyRecord struct {
	PID     int
	Digests []string // the newest first
}

func recordKeys(path string, keys [][]byte, log *slog.Logger) {
	text, err := json.Marshal(keyRecord{os.Getpid(), rekey.Digests(keys)})
	if err == nil {
		err = hostfs.WriteFile(path, text, 0o600)
	}
	if err != nil {
		_ = os.Remove(path) // an outdated record would be believed
		log.Warn("cannot record which authentication keys are in use", "error", err)
	}
}

var errKeyReplaced = errors.New("the authentication key on disk is not the one in use")

// compareKeys fails if keys lack the newest key of the running daemon. They are complete if they
// include its previous key too. Without a record from that daemon, nothing is known.
func compareKeys(recordPath string, keys [][]byte) (complete bool, err error) {
	var record keyRecord
	text, err := os.ReadFile(recordPath)
	if err != nil || json.Unmarshal(text, &record) != nil || errors.Is(unix.Kill(record.PID, 0), unix.ESRCH) {
		return false, nil
	}
	inUse, stored := record.Digests, rekey.Digests(keys)
	missing := slices.IndexFunc(inUse, func(d string) bool { return !slices.Contains(stored, d) })
	if missing == 0 || len(inUse) == 0 && len(stored) > 0 {
		return false, errKeyReplaced
	}
	return missing < 0, nil
}

// checkStoredKeys refuses keys with which the other nodes might not accept this one.
func checkStoredKeys(ctx context.Context, cfg Config, file configFile, running *ops.State) error {
	complete, err := compareKeys(filepath.Join(cfg.RunDir, keyRecordFile), file.keys)
	path := keyPath(cfg, file.conf)
	if err == nil && !complete && file.keys != nil {
		err = askAboutKeys(ctx, cfg.Socket, running.Self, changedSince(path, running.Started))
	}
	if err != nil {
		return fmt.Errorf("%w, so this node might not rejoin; restore the key from another node, "+
			"or install the new key on all nodes and run \"mainstay cluster reload\"", err)
	}
	return nil
}

// askAboutKeys returns what the daemon's readiness checks say about its keys. They also know whether
// the other nodes still need the previous key. Builds without such checks report nothing.
func askAboutKeys(ctx context.Context, socket, self string, refresh bool) error {
	api := client.New(socket, "mainstay")
	defer api.Close()
	if refresh {
		within, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		_ = api.Tell(within, ops.RepeatChecks{}) // it also waits for fence devices, which do not matter here
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	facts, err := client.Do[ops.Facts](ctx, api, ops.ReadFacts{})
	if own := facts.Node(self); err == nil && own != nil && own.KeyProblem != "" {
		return errors.New(own.KeyProblem)
	}
	return nil
}

// changedSince uses the change time, which "cp -p" and "mv" do not preserve, of a file and of a link to it.
func changedSince(path string, t time.Time) bool {
	var file, link unix.Stat_t
	if unix.Stat(path, &file) != nil || unix.Lstat(path, &link) != nil {
		return true
	}
	return time.Unix(file.Ctim.Unix()).After(t) || time.Unix(link.Ctim.Unix()).After(t)
}
