package daemon

import (
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"mainstay/internal/host/hostfs"
	"mainstay/journal"
)

func TestJournalFileIsRepairedByTheNextWrite(t *testing.T) {
	f := &journalFile{runDir: t.TempDir(), log: slog.New(slog.DiscardHandler)}
	f.Write(journal.Write{Header: []byte("0:"), Data: []byte("a"), Replace: true})
	want := "a"
	for _, damage := range []func() error{
		func() error { return nil }, func() error { return os.Remove(f.path()) }, func() error { return os.Truncate(f.path(), 2) },
	} {
		if err := damage(); err != nil {
			t.Fatal(err)
		}
		f.Write(journal.Write{Header: []byte("1:"), Data: []byte("b")})
		if want += "b"; string(f.Previous().File) != "1:"+want {
			t.Errorf("the file has %q, want %q", f.Previous().File, "1:"+want)
		}
	}
}

func TestBootIsRecognized(t *testing.T) {
	cfg, random := Config{RunDir: t.TempDir(), StateDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)}, rand.NewPCG(1, 1)
	f := newJournalFile(cfg, "")
	boot, same := bootOf(cfg, random)
	if markBoot(cfg, boot); same || f.Previous().Legacy {
		t.Fatalf("same boot: %t, previous: %+v", same, f.Previous())
	}
	// After a downgrade, the daemon marks the boot in this way and leaves the journal as it is.
	if err := hostfs.WriteFile(filepath.Join(cfg.RunDir, booted), []byte(boot), 0o644); err != nil || !f.Previous().Legacy {
		t.Errorf("an outdated journal would be restored (%v)", err)
	}
	if err := os.RemoveAll(cfg.RunDir); err != nil {
		t.Fatal(err)
	}
	if got, same := bootOf(cfg, random); got != boot || !same {
		t.Error("the loss of the run directory looks like a reboot")
	}
	f.Write(journal.Write{Replace: true, Final: true})
	if _, same := bootOf(cfg, random); same || !f.Previous().Final {
		t.Error("after a clean shutdown, the run directory is still missed")
	}
	if err := os.Mkdir(cfg.RunDir, 0o700); err != nil {
		t.Fatal(err)
	}
	markBoot(cfg, boot)
	unmarkBoot(cfg)
	if _, same := bootOf(cfg, random); same {
		t.Error("the boot is still marked")
	}
}
