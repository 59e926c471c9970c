package cluster

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"kvorum.dev/interop/harness"
)

// falsify changes a value in the db of a stopped member, and nothing else.
func falsify(t *testing.T, m *harness.Member, value string) {
	t.Helper()
	db, err := bbolt.Open(filepath.Join(m.Dir, "member", "snap", "db"), 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.Update(func(tx *bbolt.Tx) error {
		keys := tx.Bucket([]byte("key"))
		revision, stored := keys.Cursor().Last()
		return keys.Put(revision, []byte(strings.Replace(string(stored), value, strings.ToUpper(value), 1)))
	}); err != nil {
		t.Fatal(err)
	}
}

// withFalsifiedMember founds a cluster whose first member leads, and whose last
// is stopped and holds something else.
func withFalsifiedMember(t *testing.T, leader, last string, flags ...string) []*harness.Member {
	t.Helper()
	members := []*harness.Member{newMember(t, "m0", leader), newMember(t, "m1", harness.Reference()), newMember(t, "m2", last)}
	members[0].Flags = append(members[0].Flags, flags...)
	for _, m := range members { // only the leader checks the others
		m.Flags = append(m.Flags, harness.SteadyLeader)
	}
	startAll(t, members)
	lead(t, members, members[0])
	etcdctl(t, members[0], "put", "key", "true")
	etcdctl(t, members[2], "get", "key")
	members[2].Terminate(t)
	falsify(t, members[2], "true")
	return members
}

func mustAccuse(t *testing.T, leader, accused *harness.Member) {
	t.Helper()
	awaitPage(t, leader, "/health", "ALARM CORRUPT")
	status, err := accused.Client(t).Status(t.Context(), accused.Endpoint())
	if err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("memberID:%d alarm:CORRUPT", status.Header.MemberId)
	if alarms := strings.Join(strings.Fields(etcdctl(t, leader, "alarm", "list")), " "); alarms != want {
		t.Errorf("alarms %q, not %q", alarms, want)
	}
	o := harness.Run(patience, "", nil, harness.Etcdctl(leader.Endpoint(), "put", "key", "more")...)
	if !strings.Contains(o.Stderr, "etcdserver: corrupt cluster") {
		t.Errorf("a put: %+v", o)
	}
}

func TestAMemberThatHoldsSomethingElseIsFound(t *testing.T) {
	real, ours := harness.Reference(), harness.Subject()
	t.Run("ours, by itself at its start and then by a real leader", func(t *testing.T) {
		harness.LongTier(t)
		members := withFalsifiedMember(t, real, ours, "--corrupt-check-time=1s")
		last := members[2]
		last.Flags = append(last.Flags, "--feature-gates=InitialCorruptCheck=true")
		if process := last.Launch(t); !process.AwaitExit(patience) || process.Status() == 0 {
			t.Fatal("it goes on")
		}
		mustLog(t, last, "found data inconsistency with peers")
		last.Flags = last.Flags[:len(last.Flags)-1]
		last.Start(t)
		mustAccuse(t, members[0], last)
	})
	t.Run("a real one, by our periodic check", func(t *testing.T) {
		members := withFalsifiedMember(t, ours, real, "--corrupt-check-time=1s")
		members[2].Start(t)
		mustAccuse(t, members[0], members[2])
	})
	t.Run("a real one, by our check of compactions", func(t *testing.T) {
		harness.LongTier(t)
		members := withFalsifiedMember(t, ours, real, "--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=1s")
		members[2].Start(t)
		etcdctl(t, members[0], "put", "other", "value")
		etcdctl(t, members[0], "compact", "3")
		mustAccuse(t, members[0], members[2])
	})
}
