package cases

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestAShorterRetentionMakesRoomOnAFullBackupVolume(t *testing.T) {
	harness.LongTier(t)
	t.Parallel()
	if harness.SubjectIsReal() {
		t.Skip("etcd has no continuous backup")
	}
	volume := string(harness.NewSmallDisk(t, "8m"))
	store := filepath.Join(volume, "backup")
	harness.Must(t, os.Mkdir(store, 0o700))
	m := harness.StartSubject(t, "--backup-url=file://"+store, "--backup-interval=200ms",
		"--backup-snapshot-interval=1s", "--backup-retention-count=1", "--backup-retention=1h")
	client := m.Client(t)
	putNoise := func(key string, bytes int) (revision int64) {
		noise := make([]byte, bytes)
		rand.Read(noise)
		response, err := client.Put(t.Context(), key, string(noise))
		harness.Must(t, err)
		return response.Header.Revision
	}
	putNoise("large", 100_000)
	harness.Await(t, "four snapshots", func() error {
		putNoise("small", 1)
		if found, _ := filepath.Glob(store + "/*/v1/snapshots/*.snapshot"); len(found) < 4 {
			return fmt.Errorf("there are only %v", found)
		}
		return nil
	})
	m.Terminate(t)
	if err := os.WriteFile(filepath.Join(volume, "rest"), make([]byte, 8<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("the volume is not full: %v", err)
	}

	m.Flags = append(m.Flags, "--backup-retention=1s")
	m.Start(t)
	client = m.Client(t)
	revision := fmt.Sprint("--revision=", putNoise("last", 1))

	exported := filepath.Join(t.TempDir(), "exported")
	harness.Await(t, "the last write in the backup", func() error {
		o := harness.Run(patience, "", nil, harness.SubjectTool("etcdutl"), "backup", "export", revision, "file://"+store, exported)
		if o.Status != 0 {
			return errors.New(o.Stderr)
		}
		return nil
	})
}
