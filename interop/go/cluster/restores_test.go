package cluster

import (
	"fmt"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

// TestSnapshotsOfEitherAreRestoredByEitherAndServedByEither goes through the
// combinations of who saved, who restores and who serves, with clusters of one
// and three.
func TestSnapshotsOfEitherAreRestoredByEitherAndServedByEither(t *testing.T) {
	real, ours := harness.Reference(), harness.Subject()
	realTool, ourTool := harness.Tool("etcdutl"), harness.SubjectTool("etcdutl")
	for _, c := range []struct {
		name             string
		saved, restoring string
		served           []string
		flags            []string
		long             bool
	}{
		{"ours by theirs for ours", ours, realTool, []string{ours, ours, ours}, nil, true},
		{"ours by theirs for ours at a later revision", ours, realTool, []string{ours}, later, false},
		{"theirs by ours for theirs", real, ourTool, []string{real, real, real}, nil, true},
		{"theirs by ours for theirs at a later revision", real, ourTool, []string{real, real, real}, later, true},
		{"theirs by ours for ours", real, ourTool, []string{ours}, nil, false},
		{"ours by ours for both", ours, ourTool, []string{ours, real, ours}, later, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.long {
				harness.LongTier(t)
			}
			restore(t, c.saved, c.restoring, c.served, c.flags)
		})
	}
}

var later = []string{"--bump-revision=1000", "--mark-compacted"}

func restore(t *testing.T, saved, etcdutl string, served, flags []string) {
	source := found(t, saved)[0]
	for i := range 20 {
		etcdctl(t, source, "put", fmt.Sprintf("saved-%d", i%15), fmt.Sprint(i))
	}
	etcdctl(t, source, "del", "saved-3")
	file := filepath.Join(t.TempDir(), "snapshot.db")
	etcdctl(t, source, "snapshot", "save", file)
	before, held := source.HashKV(t, 0), etcdctl(t, source, "get", "", "--from-key")
	source.Terminate(t)

	var members []*harness.Member
	for i, binary := range served {
		members = append(members, newMember(t, fmt.Sprintf("r%d", i), binary))
	}
	for _, m := range members {
		line := append([]string{etcdutl, "snapshot", "restore", file, "--name=" + m.Name, "--data-dir=" + m.Dir,
			"--initial-advertise-peer-urls=" + peerURL(m), initialCluster(members)}, flags...)
		harness.MustRun(t, line...)
	}
	startAll(t, members)
	if got := etcdctl(t, members[0], "get", "", "--from-key"); got != held {
		t.Errorf("restored:\n%s\nsaved:\n%s", got, held)
	}
	if flags == nil {
		members[0].MustHaveHash(t, 0, before)
	} else if after := members[0].HashKV(t, 0); after.HashRevision != before.HashRevision+1000 ||
		after.CompactRevision != after.HashRevision {
		t.Errorf("saved at revision %d, restored at %v", before.HashRevision, after)
	}
	mustAgree(t, members)
}
