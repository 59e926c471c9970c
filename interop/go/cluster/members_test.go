package cluster

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const patience = 60 * time.Second

// peerURL is where the others reach a member.
func peerURL(m *harness.Member) string { return fmt.Sprintf("http://127.0.0.1:%d", m.PeerPort) }

// newMember prepares a member that others can reach.
func newMember(t *testing.T, name, binary string) *harness.Member {
	t.Helper()
	m := harness.NewMember(t, name, binary)
	m.Flags = []string{
		"--name=" + name,
		"--initial-advertise-peer-urls=" + peerURL(m),
		"--advertise-client-urls=http://" + m.Endpoint(),
	}
	return m
}

// initialCluster is the flag that names members to each other.
func initialCluster(members []*harness.Member) string {
	var parts []string
	for _, m := range members {
		parts = append(parts, m.Name+"="+peerURL(m))
	}
	return "--initial-cluster=" + strings.Join(parts, ",")
}

// found starts a new cluster of these programs.
func found(t *testing.T, binaries ...string) []*harness.Member {
	t.Helper()
	var members []*harness.Member
	for i, binary := range binaries {
		members = append(members, newMember(t, fmt.Sprintf("m%d", i), binary))
	}
	startAll(t, members)
	return members
}

func startAll(t *testing.T, members []*harness.Member) {
	t.Helper()
	for _, m := range members {
		m.Flags = append(m.Flags, initialCluster(members))
	}
	harness.StartAll(t, members...)
}

// etcdctl runs the real etcdctl against a member; it must succeed. An election
// makes it run again, so the command must be idempotent.
func etcdctl(t *testing.T, m *harness.Member, words ...string) string {
	t.Helper()
	o := harness.RunAcrossElections(t, harness.Etcdctl(m.Endpoint(), words...))
	if o.Status != 0 {
		t.Fatalf("etcdctl %v at %s: status %d\n%s%s", words, m.Name, o.Status, o.Stdout, o.Stderr)
	}
	return o.Stdout
}

// change runs etcdctl until the cluster can afford what it asks for: a member
// counts five seconds after it came within reach, and a learner may serve
// before the leader has heard how far it is.
func change(t *testing.T, m *harness.Member, words ...string) {
	t.Helper()
	alreadyDone := map[string]string{
		"add": "Peer URLs already exists", "promote": "can only promote a learner member", "remove": "member not found",
	}[words[1]]
	for deadline, again := time.Now().Add(2*patience), false; ; again = true {
		o := harness.RunAcrossElections(t, harness.Etcdctl(m.Endpoint(), words...), alreadyDone)
		if o.Status == 0 || again && strings.Contains(o.Stderr, alreadyDone) {
			return
		}
		early := strings.Contains(o.Stderr, "unhealthy cluster") || strings.Contains(o.Stderr, "in sync with leader")
		if time.Now().After(deadline) || !early {
			t.Fatalf("etcdctl %v at %s: status %d\n%s%s", words, m.Name, o.Status, o.Stdout, o.Stderr)
		}
		time.Sleep(250 * time.Millisecond)
	}
}

// idOf is a member's id as etcdctl takes it.
func idOf(t *testing.T, at *harness.Member, name string) string {
	t.Helper()
	for line := range strings.Lines(etcdctl(t, at, "member", "list")) {
		if fields := strings.Split(line, ", "); fields[2] == name {
			return fields[0]
		}
	}
	t.Fatalf("%s knows no member %s", at.Name, name)
	return ""
}

// mustAgree writes through each member and reads everything from all.
func mustAgree(t *testing.T, members []*harness.Member) {
	t.Helper()
	for i, m := range members {
		etcdctl(t, m, "put", fmt.Sprintf("by-%d", i), m.Name)
	}
	want := etcdctl(t, members[0], "get", "", "--from-key")
	hash := members[0].HashKV(t, 0)
	for _, m := range members[1:] {
		if got := etcdctl(t, m, "get", "", "--from-key"); got != want {
			t.Errorf("%s has\n%s\nnot\n%s", m.Name, got, want)
		}
		m.MustHaveHash(t, hash.HashRevision, hash)
	}
}

func TestAnyMixOfMembersIsOneCluster(t *testing.T) {
	real, ours := harness.Reference(), harness.Subject()
	for _, binaries := range [][]string{{ours, ours, ours}, {real, real, ours}, {ours, ours, real}} {
		var names []string
		for _, binary := range binaries {
			names = append(names, filepath.Base(filepath.Dir(binary)))
		}
		t.Run(strings.Join(names, "+"), func(t *testing.T) {
			if binaries[0] == binaries[2] { // other tests restart such clusters
				harness.LongTier(t)
			}
			members := found(t, binaries...)
			mustAgree(t, members)
			for _, m := range members {
				m.Terminate(t)
				m.Start(t)
			}
			mustAgree(t, members)
		})
	}
}

func TestTheRealEtcdctlChangesTheMembers(t *testing.T) {
	real, ours := harness.Reference(), harness.Subject()
	t.Run("ours alone", func(t *testing.T) { changeMembers(t, ours, ours, ours) })
	t.Run("one of ours joins two real ones", func(t *testing.T) {
		harness.LongTier(t)
		changeMembers(t, real, real, ours)
	})
}

// changeMembers grows a cluster of one to three, of which the last learns
// first, moves its leadership there, and takes the first member out.
func changeMembers(t *testing.T, binaries ...string) {
	members := found(t, binaries[0])
	first := members[0]
	etcdctl(t, first, "put", "before", "value")
	for i, words := range [][]string{nil, {"--learner"}} {
		m := newMember(t, fmt.Sprintf("m%d", i+1), binaries[i+1])
		members = append(members, m)
		m.Flags = append(m.Flags, initialCluster(members), "--initial-cluster-state=existing")
		change(t, first, append([]string{"member", "add", m.Name, "--peer-urls=" + peerURL(m)}, words...)...)
		if i > 0 { // the joining member may ask the second member for the membership, which a read brings up to date
			etcdctl(t, members[1], "get", "before")
		}
		m.Start(t)
	}
	learner := members[2]
	change(t, first, "member", "promote", idOf(t, first, learner.Name))
	mustAgree(t, members)

	for _, question := range []string{"health", "status", "hashkv"} {
		table := etcdctl(t, first, "endpoint", question, "--cluster", "-w", "table")
		for _, m := range members {
			if !strings.Contains(table, m.Endpoint()) {
				t.Errorf("endpoint %s leaves %s out:\n%s", question, m.Name, table)
			}
		}
	}
	lead(t, members, learner)

	gone := idOf(t, learner, first.Name)
	change(t, learner, "member", "remove", gone)
	if !first.Process().AwaitExit(patience) || first.Process().Status() != 0 {
		t.Errorf("the removed member: %s", first.LogTail(5))
	}
	mustAgree(t, members[1:])
	first.Launch(t)
	// the real one ends with status 1 if it hears of its removal while it still starts
	if !first.Process().AwaitExit(patience) || first.Process().Status() != 0 && binaries[0] == harness.Subject() {
		t.Fatalf("the removed member is back: %s", first.LogTail(5))
	}
	if said := "data-dir used by this member must be removed"; !strings.Contains(first.Process().Output(), said) {
		t.Errorf("it did not say: %s", said)
	}

	byName := fmt.Sprintf("http://localhost:%d", members[1].PeerPort)
	etcdctl(t, learner, "member", "update", idOf(t, learner, members[1].Name), "--peer-urls="+byName)
	if list := etcdctl(t, learner, "member", "list"); !strings.Contains(list, byName) {
		t.Errorf("the updated member is not at %s:\n%s", byName, list)
	}
}
