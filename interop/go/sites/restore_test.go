package sites

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/bbolt"

	"kvorum.dev/interop/harness"
)

func TestASnapshotOfEtcdIsRestoredUnlessItIsDamaged(t *testing.T) {
	c := start(t, 1, allowed)
	revision := c.put(c.a, "key", "ours")
	etcd, snapshot := harness.StartReference(t), filepath.Join(c.dir, "etcd.db")
	harness.MustRun(t, harness.Etcdctl(etcd.Endpoint(), "put", "from", "the-real-etcd")...)
	harness.MustRun(t, harness.Etcdctl(etcd.Endpoint(), "snapshot", "save", snapshot)...)
	etcd.Kill()
	sound, err := os.ReadFile(snapshot)
	harness.Must(t, err)
	flipped := func(offset int) string {
		damaged, file := bytes.Clone(sound), filepath.Join(t.TempDir(), "damaged.db")
		damaged[offset] ^= 0xff
		harness.Must(t, os.WriteFile(file, damaged, 0o600))
		return "--snapshot=" + file
	}
	inValue, inStructure := flipped(bytes.LastIndex(sound, []byte("the-real-etcd"))), flipped(rootPage(t, snapshot))

	c.mustNotChange(func() {
		c.mustRefuse(c.all, "checksum does not match", "restore", inValue)
		c.mustRefuse(c.all, "checksum does not match", "restore", inStructure)
		c.mustRefuse(c.all, "the database is damaged", "restore", inStructure, "--skip-hash-check")
	})

	c.carryOut("restore", "--snapshot="+snapshot)
	c.awaitRoles(c.a, c.b)
	c.mustHave(c.all, "from", "the-real-etcd")
	if next := c.put(c.a, "key", "later"); next < revision+1_000_000_000 {
		t.Errorf("the revision went from %d to only %d", revision, next)
	}
}

// rootPage is the offset of the page that lists the buckets. A page begins with its own number.
func rootPage(t *testing.T, file string) (offset int) {
	db, err := bbolt.Open(file, 0o600, &bbolt.Options{ReadOnly: true})
	harness.Must(t, err)
	defer db.Close()
	harness.Must(t, db.View(func(tx *bbolt.Tx) error {
		offset = int(tx.Cursor().Bucket().Root()) * db.Info().PageSize
		return nil
	}))
	return offset
}

func TestAWrongBackupKeyIsRefused(t *testing.T) {
	c := start(t, 0, allowed)
	moment := c.awaitBackup("key", "1")
	c.put(c.a, "key", "2")
	kill(c.a...)
	c.writeBackupKey()
	c.launch(c.a...)
	c.awaitRoles(c.a, nil)
	c.mustNotChange(func() { c.mustRefuse(c.all, "a key that the key file lacks", "restore", moment) })
	c.mustHave(c.a, "key", "2")
}
