package openstack

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"
)

func TestHangingSystemctlIsAnError(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(dir+"/systemctl", []byte("#!/bin/sh\nexec /usr/bin/tail -f /dev/null\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
	if _, err := runCommand(t.Context(), time.Millisecond, "", "systemctl"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("runCommand: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, _, err := queryUnits(ctx, []string{"keystone"}); err == nil {
		t.Error("a timeout counted as a machine without systemd")
	}
}

func TestHangingDrbdadmIsAnError(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	if _, err := inspectMachine(t.Context(), ""); err != nil {
		t.Errorf("without drbdadm: %v", err)
	}
	if err := os.WriteFile(dir+"/drbdadm", []byte("#!/bin/sh\nexec /usr/bin/tail -f /dev/null\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, err := inspectMachine(ctx, ""); err == nil {
		t.Error("a timeout counted as DRBD 8.4")
	}
}
