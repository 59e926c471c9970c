package patroni

import (
	"context"
	"errors"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/harness"
)

func TestPatroniKeepsAPrimary(t *testing.T) {
	live(t, 1, func(*testing.T, []*harness.Member) {})
}

func TestPatroniKeepsAPrimaryThoughOurLeaderIsKilledAtEachStep(t *testing.T) {
	live(t, 3, killLeader)
}

// live takes two nodes through their life, on a cluster of that size to which
// harm is done as each step begins.
func live(t *testing.T, size int, harm func(*testing.T, []*harness.Member)) {
	harness.LongTier(t)
	harness.Needs(t, "/usr/bin/patroni", postgres("postgres"))
	harness.NeedsNamespaces(t)
	t.Parallel() // half of the time goes in waiting for a lease to end
	members := harness.StartSubjects(t, size)
	step := func(name string) {
		t.Log(name)
		harm(t, members)
	}

	step("bootstrap")
	first := launch(t, "first", members)
	first.write(t, 1)

	step("join")
	second := launch(t, "second", members)
	second.awaitRows(t, 1)
	first.write(t, 2) // too late for the base backup: this one is streamed
	second.awaitRows(t, 2)

	step("switchover")
	second.takeOver(t)
	second.write(t, 3)
	first.awaitRows(t, 3)

	// The lease of the dead primary must end, though its keeper dies after it.
	second.kill()
	step("failover")
	first.write(t, 4)
	first.awaitRows(t, 4)
}

// killLeader brings back the member that it killed last, so that two remain.
func killLeader(t *testing.T, members []*harness.Member) {
	t.Helper()
	for _, m := range members {
		if !m.Process().Running() {
			m.Start(t)
		}
	}
	harness.Await(t, "a leader", func() error {
		for _, m := range members {
			if leads(t, m) {
				m.Kill()
				return nil
			}
		}
		return errors.New("there is none")
	})
}

func leads(t *testing.T, m *harness.Member) bool {
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	status, err := pb.NewMaintenanceClient(m.Dial(t)).Status(ctx, &pb.StatusRequest{})
	return err == nil && status.Leader == status.Header.MemberId
}
