package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

const remedy = "A snapshot must be restored on all members"

// snapshotOf saves a snapshot of a member.
func snapshotOf(t *testing.T, m *harness.Member) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "snapshot.db")
	etcdctl(t, m, "snapshot", "save", file)
	return file
}

// restoreOn replaces the data directory of a stopped member. It uses etcd's
// tool, which leaves no hint that is meant for Kvorum.
func restoreOn(t *testing.T, m *harness.Member, members []*harness.Member, file string) {
	t.Helper()
	if err := os.RemoveAll(m.Dir); err != nil {
		t.Fatal(err)
	}
	o := harness.Run(patience, "", nil, harness.Tool("etcdutl"), "snapshot", "restore", file, "--name="+m.Name,
		"--data-dir="+m.Dir, "--initial-advertise-peer-urls="+peerURL(m), initialCluster(members),
		"--initial-cluster-token=interop")
	if o.Status != 0 {
		t.Fatal(o.Stderr)
	}
}

// mustStop waits until a member fails, and checks that it says why and what to do.
func mustStop(t *testing.T, m *harness.Member, reason string) {
	t.Helper()
	if !m.Process().AwaitExit(patience) || m.Process().Status() == 0 {
		t.Fatalf("%s has not failed: %s", m.Name, m.LogTail(5))
	}
	mustLog(t, m, reason, remedy)
}

func mustNeverServe(t *testing.T, m *harness.Member, reason string) {
	t.Helper()
	m.Launch(t)
	mustStop(t, m, reason)
	if strings.Contains(m.Process().Output(), "ready to serve client requests") {
		t.Errorf("%s has served clients", m.Name)
	}
}

func TestAMemberThatIsRestoredAloneServesNothing(t *testing.T) {
	real := harness.Reference()
	members := found(t, real, real, real)
	restored := members[2]
	// Applied a second time, this log leaves the keys as they are, but not the revision of the users.
	etcdctl(t, members[0], "role", "add", "app")
	etcdctl(t, members[0], "role", "grant-permission", "app", "readwrite", "/app/", "--prefix")
	file := snapshotOf(t, members[0])
	lead(t, members, members[0])
	etcdctl(t, restored, "get", "key")
	restored.Terminate(t)
	restoreOn(t, restored, members, file)
	restored.Binary = harness.Subject()

	// This leader remembers how long the member's log was. The next one does not.
	mustNeverServe(t, restored, "its log does not fit")
	lead(t, members[:2], members[1])
	mustNeverServe(t, restored, "have not started from the same data")
	mustNeverServe(t, restored, "an earlier start found")
	mustAgree(t, members[:2])
	if !harness.IsLongTier() { // the cluster accepts a new member only after five seconds
		return
	}

	// The remedy, by an operator who leaves the directory "member" in place.
	change(t, members[0], "member", "remove", idOf(t, members[0], restored.Name))
	change(t, members[0], "member", "add", restored.Name, "--peer-urls="+peerURL(restored))
	etcdctl(t, members[1], "get", "key") // it knows the new member after this
	for _, name := range []string{"snap", "wal"} {
		if err := os.RemoveAll(filepath.Join(restored.Dir, "member", name)); err != nil {
			t.Fatal(err)
		}
	}
	restored.Flags = append(restored.Flags, "--initial-cluster-state=existing")
	restored.Start(t)
	restored.Terminate(t)
	restored.Start(t)
	mustAgree(t, members)
}

// preparedThree is three members that know each other and have not started.
func preparedThree(t *testing.T, binaries ...string) []*harness.Member {
	t.Helper()
	var members []*harness.Member
	for i, binary := range binaries {
		members = append(members, newMember(t, fmt.Sprintf("m%d", i), binary))
	}
	for _, m := range members {
		m.Flags = append(m.Flags, initialCluster(members))
	}
	return members
}

// snapshotWith is a snapshot at revision 2, whatever the value.
func snapshotWith(t *testing.T, value string) string {
	t.Helper()
	source := harness.StartReference(t)
	defer source.Kill()
	etcdctl(t, source, "put", "key", value)
	return snapshotOf(t, source)
}

func TestAMemberThatStartsFromOtherDataThanARestoredClusterStops(t *testing.T) {
	harness.LongTier(t)
	right, wrong := snapshotWith(t, "right"), snapshotWith(t, "wrong")
	for _, kind := range []string{"another snapshot of the same revision", "no snapshot", "no snapshot, after a start alone"} {
		t.Run(kind, func(t *testing.T) {
			members := preparedThree(t, harness.Subject(), harness.Reference(), harness.Subject())
			if kind == "no snapshot, after a start alone" {
				members[2].Launch(t)
				mustLog(t, members[2], "added member")
				members[2].Terminate(t)
			}
			for _, m := range members[:2] {
				restoreOn(t, m, members, right)
			}
			harness.StartAll(t, members[:2]...)
			if strings.HasPrefix(kind, "no snapshot") {
				members[2].Launch(t)
				mustStop(t, members[2], "have not started from the same data")
			} else {
				restoreOn(t, members[2], members, wrong)
				mustNeverServe(t, members[2], "have not started from the same data")
			}
			mustAgree(t, members[:2])
		})
	}
}

func TestARestoredMemberMayStartAfterTheOthersHaveMovedOn(t *testing.T) {
	harness.LongTier(t)
	file := snapshotWith(t, "saved")
	members := preparedThree(t, harness.Subject(), harness.Reference(), harness.Subject())
	for _, m := range members {
		restoreOn(t, m, members, file)
	}
	harness.StartAll(t, members[:2]...)
	client := members[1].Client(t)
	stopped := make(chan struct{})
	defer func() { client.Close(); <-stopped }()
	go func() { // writes and compactions go on during the comparison
		defer close(stopped)
		for i := 0; client.Ctx().Err() == nil; i++ {
			if put, err := client.Put(client.Ctx(), fmt.Sprint("key", i%10), "value"); err == nil && i%100 == 99 {
				_, _ = client.Compact(client.Ctx(), put.Header.Revision-50)
			}
		}
	}()

	members[2].Start(t)
	mustLog(t, members[2], "the restored keys are the same as the cluster's")
	members[2].Terminate(t)
	members[2].Start(t)
	if strings.Contains(members[2].Process().Output(), "comparing the restored keys") {
		t.Error("the member compares its keys again after a restart")
	}
}
