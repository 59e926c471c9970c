package ctl

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestASignalLeavesNoUnpackedBackup(t *testing.T) {
	store, temporary := t.TempDir(), t.TempDir()
	directory := store + "/0000000000000001-00000001/v1/snapshots/"
	// A pipe in place of the snapshot blocks the command while it unpacks.
	pipe := directory + "000000000001-r1-t1-i4-4-0000000000000001-00000001-00000001.snapshot"
	verify := exec.Command(harness.SubjectTool("etcdutl"), "backup", "verify", "file://"+store, "--temp-dir", temporary)
	if err := errors.Join(os.MkdirAll(directory, 0o700), syscall.Mkfifo(pipe, 0o600), verify.Start()); err != nil {
		t.Fatal(err)
	}
	defer verify.Process.Kill()
	harness.Await(t, "the temporary database", func() error {
		if found, _ := filepath.Glob(temporary + "/*/db"); len(found) == 0 {
			return os.ErrNotExist
		}
		return verify.Process.Signal(syscall.SIGTERM)
	})

	err := verify.Wait()

	if left, _ := os.ReadDir(temporary); err == nil || len(left) > 0 {
		t.Fatalf("verify has ended with %v, and has left %v", err, left)
	}
}
