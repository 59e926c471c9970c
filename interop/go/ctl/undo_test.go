package ctl

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

// undo is one server for the tests of history, diff and revert.
type undo struct {
	t      *testing.T
	member *harness.Member
	client *clientv3.Client
}

func undoAt(t *testing.T, member *harness.Member) undo { return undo{t, member, member.Client(t)} }

// expect runs our etcdctl, answers its question with y, and matches stdout followed by stderr.
func (u undo) expect(status int, pattern, format string, args ...any) {
	u.t.Helper()
	temporary := u.t.TempDir()
	line := []string{harness.SubjectTool("etcdctl"), "--endpoints", u.member.Endpoint(), "--command-timeout=1m"}
	line = append(line, words(fmt.Sprintf(format, args...))...)
	got := harness.Run(commandTimeout, "y\n", []string{"TMPDIR=" + temporary}, line...)
	if got.Status != status || !regexp.MustCompile(pattern).MatchString(got.Stdout+got.Stderr) {
		u.t.Fatalf("%v: want status %d and %s, got %+v", line, status, pattern, got)
	}
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		u.t.Fatalf("%v has left %v", line, left)
	}
}

func (u undo) check(err error) {
	u.t.Helper()
	if err != nil {
		u.t.Fatal(err)
	}
}

func (u undo) commit(ops ...clientv3.Op) (revision int64) {
	response, err := u.client.Txn(u.t.Context()).Then(ops...).Commit()
	u.check(err)
	return response.Header.Revision
}

func (u undo) compact(revision int64) {
	_, err := u.client.Compact(u.t.Context(), revision)
	u.check(err)
}

// fill writes 300 binary keys in three revisions. The first 100 keys have a lease.
func (u undo) fill() {
	lease, err := u.client.Grant(u.t.Context(), 3600)
	u.check(err)
	for batch, id := range []clientv3.LeaseID{lease.ID, 0, 0} {
		var puts []clientv3.Op
		for i := range 100 {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("app/%d\xff%02d", batch, i), fmt.Sprint("\x00", i), clientv3.WithLease(id)))
		}
		u.commit(puts...)
	}
}

func (u undo) contents() (all string) {
	response, err := u.client.Get(u.t.Context(), "app/", clientv3.WithPrefix())
	u.check(err)
	for _, kv := range response.Kvs {
		all += fmt.Sprintf("%q %q %x\n", kv.Key, kv.Value, kv.Lease)
	}
	return all
}

func (u undo) expectContents(want string) {
	u.t.Helper()
	if got := u.contents(); got != want {
		u.t.Fatalf("want the keys\n%s\ngot\n%s", want, got)
	}
}

// keepWriting counts up in another key until the test ends, and checks that nothing else writes that key.
func (u undo) keepWriting() {
	done := make(chan struct{})
	u.t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		pace := time.Tick(5 * time.Millisecond)
		for count := int64(0); u.t.Context().Err() == nil; count++ {
			ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
			response, err := u.client.Put(ctx, "app0", fmt.Sprint(count), clientv3.WithPrevKV())
			cancel()
			if err != nil || response.PrevKv.GetVersion() != count {
				u.t.Errorf("write %d of the other key: %v, %v", count, response, err)
				return
			}
			<-pace
		}
	}()
}

// awaitBackup waits for a snapshot, and for an object that reaches the revision.
func (u undo) awaitBackup(store string, revision int64) {
	harness.Await(u.t, "the backup", func() error {
		snapshots, _ := filepath.Glob(store + "/*/v1/snapshots/*.snapshot")
		segments, _ := filepath.Glob(store + "/*/v1/log/*/*.log")
		for _, path := range append(segments, snapshots...) {
			var sequence, reached int64
			_, err := fmt.Sscanf(filepath.Base(path), "%d-r%d", &sequence, &reached)
			if err == nil && len(snapshots) > 0 && reached >= revision {
				return nil
			}
		}
		return fmt.Errorf("revision %d is not in %v or %v", revision, snapshots, segments)
	})
}

var deletePrefix = clientv3.OpDelete("app/", clientv3.WithPrefix())

func TestADeletedPrefixIsRevertedBeforeAndAfterACompaction(t *testing.T) {
	store, keyFile := t.TempDir(), filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(keyFile, []byte(strings.Repeat("5a", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	backup := "--backup-url=file://" + store + " --backup-key-file=" + keyFile
	u := undoAt(t, harness.StartSubject(t, words(backup+" --backup-interval=50ms")...))
	u.awaitBackup(store, 1)
	u.keepWriting()
	u.fill()
	before := u.contents()

	mistake := u.commit(deletePrefix)
	u.expect(0, "Reverted 300 keys, skipped 0", "revert app/ --to %d", mistake-1)
	u.expectContents(before)

	mistake = u.commit(deletePrefix)
	later := u.commit(clientv3.OpPut("app/later", "kept"))
	u.compact(later)
	u.awaitBackup(store, later)
	u.expect(1, "give --backup-url", "revert app/ --to %d", mistake-1)
	u.expect(0, fmt.Sprintf(`\n%d \S+Z put 0, deleted 300`, mistake), "history app/ --prefix --summary %s", backup)
	u.expect(1, `"app/later" skipped.*\nReverted 300 keys, skipped 1`, "revert app/ --to %d %s", mistake-1, backup)
	u.expectContents(before + `"app/later" "kept" 0` + "\n")
}

func TestUndoWithTheHistoryOfEtcd(t *testing.T) {
	u := undoAt(t, harness.StartReference(t, "--max-txn-ops=100", "--bcrypt-cost=4"))
	u.fill()
	before := u.contents()
	u.commit(deletePrefix)
	u.commit(clientv3.OpPut("other", "v"))
	u.compact(4)
	for _, line := range []string{"user add root:r", "user add app:p", "role add app", "user grant-role app app",
		"role grant-permission app readwrite app/ --prefix", "auth enable"} {
		if got := harness.Run(commandTimeout, "", nil, harness.Etcdctl(u.member.Endpoint(), words(line)...)...); got.Status != 0 {
			t.Fatalf("%s: %+v", line, got)
		}
	}
	u.expect(0, `^2-3 GAP .*\n4 put 100.*\n5 put 0, deleted 300.*\n$`, "history app/ --prefix --summary --user app:p")
	u.expect(0, `^(- "app/.*\n){300}$`, "diff app/ --from 4 --user app:p")
	u.expect(1, "give --backup-url", "revert app/ --to 3 --user app:p")
	u.expect(4, "the server has no times", "revert app/ --since 1h --user app:p")
	u.expect(0, "Reverted 300 keys, skipped 0", "revert app/ --to 4 --user app:p")
	u.expect(0, "Disabled", "auth disable --user root:r")
	u.expectContents(before)
}

func TestUndoWithABackupThatIsIncompleteOrOfAnotherCluster(t *testing.T) {
	harness.LongTier(t)
	store := t.TempDir()
	backup := "--backup-url=file://" + store
	shipping := []string{backup, "--backup-interval=50ms"}
	u := undoAt(t, harness.StartSubject(t, shipping...))
	restart := func(flags ...string) {
		u.member.Terminate(t)
		u.member.Flags = flags
		u.member.Start(t)
		u = undoAt(t, u.member)
	}
	put := func(keys string) (revision int64) {
		for _, pair := range words(keys) {
			revision = u.commit(clientv3.OpPut(pair[:1], pair[1:]))
		}
		return revision
	}
	u.awaitBackup(store, 1)
	u.awaitBackup(store, put("k2"))
	restart("--snapshot-count=1")
	put("k3 k4 x5 k6 x7")
	u.compact(5)
	restart(shipping...)
	u.awaitBackup(store, 7)
	u.awaitBackup(store, put("k8"))
	restart()
	u.compact(put("k9"))

	// The sources are the log, the MVCC history of the second snapshot, the log again, and the server.
	history := `^2 \S+Z PUT "k" "2"\n3-4 GAP .*records a gap\n4 PUT "k" "4"\n6 PUT "k" "6"\n8 \S+Z PUT "k" "8"\n`
	u.expect(0, history+`9 \S+ PUT "k" "9"\n$`, "history k %s", backup)
	u.expect(0, `^- "k" "4".*\n\+ "k" "9".*\n$`, "diff k --from 5 %s", backup)
	u.expect(1, "does not cover revision 3.*nearest earlier moment is revision 2", "revert k --to 3 %s", backup)
	u.expect(1, "revisions 3 to 4 are not available", "revert k --to 2 %s", backup)
	u.expect(1, "holds no backup", "history k --backup-url=file://%s", t.TempDir())

	histories, err := os.ReadDir(store)
	u.check(err)
	stranger := undoAt(t, harness.StartReference(t, "--initial-cluster-token=other"))
	stranger.expect(1, "another cluster: this cluster has the ID", "revert k --to 2 %s", backup)
	stranger.expect(0, "Reverted 1 key.*\nWarning: .*another cluster",
		"revert k --to 2 --through now %s --backup-history %s", backup, histories[0].Name())
	stranger.expect(1, `^! "k" .*another value in this cluster.*\n\+ "x" "7".*\nReverted 1 key`,
		`revert '' --to 8 %s --backup-history %s`, backup, histories[0].Name())

	u.member.Terminate(t)
	u.expect(0, history+`(?s).*the cluster does not answer`, "history k --command-timeout=200ms %s", backup)
	u.expect(0, `^- "k" "2".*\n\+ "k" "8"`, "diff k --from 2 --to 0s --command-timeout=200ms %s", backup)
	u.check(os.RemoveAll(u.member.Dir))
	u.member.Start(t) // with the same cluster ID
	u = undoAt(t, u.member)
	u.expect(1, "another cluster: it reaches revision 8", "revert k --to 1 %s", backup)
	put("k0 x3 x4 x5 x6 x7 x8")
	u.expect(1, `another cluster: it disagrees .* "k"`, "revert k --to 6 --through now %s", backup)

	segments, _ := filepath.Glob(store + "/*/v1/log/*/*-r8-*.log")
	u.check(os.Truncate(segments[0], 30))
	u.expect(1, "^Error: .*"+filepath.Base(segments[0]), "revert k --to 8 --through now %s", backup)
}
