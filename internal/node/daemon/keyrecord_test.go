package daemon

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/api/client"
	"mainstay/internal/host/hostfs"
	"mainstay/ops"
)

func TestCheckNoticesReplacedKey(t *testing.T) {
	c := newTestCluster(t, 2)
	ds := []*daemon{c.start(1), c.start(2)}
	for _, d := range ds {
		d.member(t, 2)
	}
	dir := filepath.Join(c.dir, "t1")
	cfg := Config{ConfigFile: filepath.Join(dir, "cluster.conf"), KeyFile: c.keyFile, StateDir: dir,
		Socket: ds[0].socket, Name: "t1", Log: slog.New(slog.DiscardHandler)}
	original, err := os.ReadFile(c.keyFile)
	if err != nil {
		t.Fatal(err)
	}
	install := func(key []byte) {
		if err := hostfs.WriteFile(c.keyFile, key, keyMode); err != nil {
			t.Fatal(err)
		}
	}
	other := bytes.Repeat([]byte("k"), minKey)
	// The empty run directory stands for a daemon that keeps no record.
	for _, cfg.RunDir = range []string{t.TempDir(), filepath.Join(dir, "run")} {
		install(other)
		if _, err := Check(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), "not the one in use") {
			t.Errorf("replaced key: %v", err)
		}
		install(original)
		if _, err := Check(t.Context(), cfg); err != nil {
			t.Errorf("restored key: %v", err)
		}
	}
	if info, err := os.Stat(filepath.Join(cfg.RunDir, keyRecordFile)); err != nil || info.Mode() != 0o600 {
		t.Errorf("record: %v, %v", info, err)
	}
	install(other)
	if err := ds[0].client().Tell(t.Context(), ops.Reload{}); err != nil {
		t.Fatal(err)
	}
	ds[0].eventually(t, "the reloaded key to be accepted", func(*client.Client) bool {
		_, err := Check(t.Context(), cfg)
		return err == nil
	})
	for _, d := range ds {
		d.stop()
		<-d.ended
	}
}

func TestCheckRemoteNoticesReplacedKey(t *testing.T) {
	dir := t.TempDir()
	cfg := RemoteConfig{KeyFile: filepath.Join(dir, "authkey"), RunDir: dir, Listen: "127.0.0.1:0", Log: slog.New(slog.DiscardHandler)}
	first, second := bytes.Repeat([]byte("1"), minKey), bytes.Repeat([]byte("2"), minKey)
	for _, keys := range [][][]byte{{first}, {second, first}, {second}} {
		if err := errors.Join(cfg.takeKeys(keys), CheckRemote(cfg)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(storeKeys(cfg.KeyFile, [][]byte{first}), CheckRemote(cfg)); !errors.Is(err, errKeyReplaced) {
		t.Errorf("got %v", err)
	}
}
