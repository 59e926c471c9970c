package shapes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

const (
	fullMessage = "keys and leases take too much memory"
	patience    = 5 * time.Minute
)

// store is one voter with a memory limit.
type store struct {
	*testing.T
	ctx    context.Context
	memory string
	voter  *harness.Member
	client *clientv3.Client
}

func TestAFullMemberStartsIsCopiedAndIsEmptied(t *testing.T) {
	for _, memory := range []string{"128m", "512m"} {
		for _, shape := range shapes {
			t.Run(memory+"/"+shape.name, func(t *testing.T) {
				if memory != "128m" || !shape.isQuick {
					harness.LongTier(t)
				}
				s := start(t, memory)
				s.fill(shape)
				s.killAndStart()
				learner := s.addLearner()
				s.replaceTheDataOf(learner)
				s.deleteAll()
				s.killAndStart()
				s.compact()
				harness.Await(t, "a write", func() error { return errorOf(s.client.Put(s.ctx, "again", "v")) })
				s.awaitSameData(learner)
			})
		}
	}
}

func TestAStoreThatDoesNotFitIsRefusedAndCompactedOffline(t *testing.T) {
	s := start(t, "2g")
	s.writeAll(shapes[1], 3_000)
	before := s.summary(s.client)
	s.voter.Kill()

	s.voter.Env = limited("128m")
	refused := s.voter.Launch(t)
	if !refused.AwaitExit(patience) || refused.Status() != 1 {
		t.Fatalf("no refusal:\n%s", s.voter.LogTail(5))
	}
	advice := regexp.MustCompile(`give it (\d+) MiB of memory`).FindStringSubmatch(refused.Output())
	if advice == nil || strings.Contains(refused.Output(), "stacktrace") {
		t.Fatalf("the refusal is unclear:\n%s", s.voter.LogTail(3))
	}

	s.memory = advice[1] + "m"
	s.killAndStart()
	if log := s.voter.Process().Output(); strings.Contains(log, fullMessage) {
		t.Fatalf("the member is full with the advised %s", s.memory)
	}
	s.voter.Terminate(t)

	harness.Succeeded(t, harness.Run(patience, "", []string{"KVORUM_JAVA_OPTS=-Xmx24m"},
		harness.SubjectTool("etcdutl"), "compact", "--data-dir", s.voter.Dir))
	harness.MustRun(t, harness.Tool("bbolt"), "check", s.voter.Dir+"/member/snap/db")
	s.memory = "128m"
	s.killAndStart()
	if after := s.summary(s.client); after != before {
		t.Fatalf("%s after the compaction, and %s before", after, before)
	}
	harness.Must(t, errorOf(s.client.Put(s.ctx, "again", "v")))
}

// etcd takes no snapshot for 10,000 entries, so all of these values are in the
// part of its WAL that a start reads.
func TestEtcdsLogOfLargeValuesNeedsNoMemory(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("needs Kvorum as the server under test: etcd has no memory limit")
	}
	m := harness.NewMember(t, "m0", harness.Reference())
	m.Start(t)
	client, value := m.Client(t), strings.Repeat("v", 1_000_000)
	for range 100 {
		harness.Must(t, errorOf(client.Put(t.Context(), "k", value)))
	}
	harness.Must(t, errorOf(client.Defragment(t.Context(), m.Endpoint()))) // commits the database
	m.Kill()

	harness.Succeeded(t, harness.Run(patience, "", []string{"KVORUM_JAVA_OPTS=-Xmx48m"},
		harness.SubjectTool("etcdutl"), "compact", "--data-dir", m.Dir))
	m.Env = limited("128m")
	for i, binary := range []string{harness.Subject(), harness.Reference()} {
		m.Binary = binary
		m.Start(t)
		put, err := m.Client(t).Put(t.Context(), "k", "v", clientv3.WithPrevKV())
		harness.Must(t, err)
		if put.PrevKv.Version != int64(100+i) {
			t.Fatalf("%s has version %d of the key", binary, put.PrevKv.Version)
		}
		m.Kill()
	}
}

func start(t *testing.T, memory string) *store {
	if harness.SubjectIsReal() {
		t.Skip("needs Kvorum as the server under test: etcd has no memory limit")
	}
	s := &store{T: t, ctx: t.Context(), memory: memory}
	s.voter = s.member("m0")
	s.voter.Flags = append(s.voter.Flags, "--initial-cluster=m0="+peerURL(s.voter))
	s.killAndStart()
	harness.Must(t, errorOf(pb.NewLeaseClient(s.client.ActiveConnection()).
		LeaseGrant(s.ctx, &pb.LeaseGrantRequest{ID: int64(oneLease), TTL: longTTL})))
	return s
}

// member keeps so few log entries that another member always needs a snapshot.
func (s *store) member(name string) *harness.Member {
	m := harness.NewMember(s.T, name, harness.Subject())
	m.Env = limited(s.memory)
	m.Flags = []string{
		"--name=" + name, "--initial-advertise-peer-urls=" + peerURL(m), "--max-txn-ops=30000",
		"--quota-backend-bytes=8589934592", "--snapshot-count=100", "--snapshot-catchup-entries=10",
	}
	return m
}

func limited(memory string) []string { return append(os.Environ(), "KVORUM_MEMORY="+memory) }

func peerURL(m *harness.Member) string { return fmt.Sprintf("http://127.0.0.1:%d", m.PeerPort) }

func errorOf[T any](_ T, err error) error { return err }

func (s *store) killAndStart() {
	s.Helper()
	s.voter.Kill()
	s.voter.Env = limited(s.memory)
	s.voter.Start(s.T)
	s.client = s.voter.Client(s.T)
}

func (s *store) fill(shape shape) {
	s.Helper()
	began := time.Now()
	writes := s.writeAll(shape, 1<<30)
	s.Logf("full after %d writes and %.0f s: %s", writes, time.Since(began).Seconds(), s.summary(s.client))
}

// writeAll ends after count writes, or when the member is full.
func (s *store) writeAll(shape shape, count int64) int64 {
	s.Helper()
	ctx, stop := context.WithCancelCause(s.ctx)
	defer stop(nil)
	var next atomic.Int64
	var writers sync.WaitGroup
	for range shape.writers {
		writers.Go(func() {
			for n := next.Add(1) - 1; n < count && ctx.Err() == nil; n = next.Add(1) - 1 {
				if err := shape.write(s.ctx, s.client, int(n)); err != nil {
					stop(err)
				}
			}
		})
	}
	writers.Wait()
	err := context.Cause(ctx)
	isFull := errors.Is(err, rpctypes.ErrTooManyRequests) && s.voter.Process().AwaitLog(fullMessage, time.Minute) == nil
	if err != nil && !isFull {
		s.Fatalf("write %d: %v\n%s", next.Load(), err, s.voter.Death())
	}
	return next.Load()
}

func (s *store) addLearner() *harness.Member {
	s.Helper()
	learner := s.member("m1")
	harness.Await(s.T, "the new member", func() error {
		return errorOf(s.client.MemberAddAsLearner(s.ctx, []string{peerURL(learner)}))
	})
	learner.Flags = append(learner.Flags, "--initial-cluster-state=existing",
		"--initial-cluster=m0="+peerURL(s.voter)+",m1="+peerURL(learner))
	s.startWithSnapshot(learner)
	return learner
}

// replaceTheDataOf makes a full member load a snapshot that is as large.
func (s *store) replaceTheDataOf(learner *harness.Member) {
	s.Helper()
	learner.Kill()
	s.killAndStart() // a leader keeps the log for a member to which it has sent a snapshot
	s.startWithSnapshot(learner)
}

func (s *store) startWithSnapshot(learner *harness.Member) {
	s.Helper()
	for range 300 {
		harness.Must(s.T, errorOf(s.client.Delete(s.ctx, "absent")))
	}
	learner.Start(s.T)
	harness.Must(s.T, learner.Process().AwaitLog("applying snapshot", 20*time.Second))
	s.awaitSameData(learner)
}

func (s *store) awaitSameData(learner *harness.Member) {
	s.Helper()
	status, err := s.client.Status(s.ctx, s.voter.Endpoint())
	harness.Must(s.T, err)
	harness.Await(s.T, "the learner", func() error {
		if death := learner.Death(); death != "" {
			s.Fatal(death)
		}
		ctx, cancel := context.WithTimeout(s.ctx, time.Second)
		defer cancel()
		own, err := s.client.Status(ctx, learner.Endpoint())
		if err == nil && own.RaftAppliedIndex < status.RaftAppliedIndex {
			err = fmt.Errorf("it has applied %d of %d entries", own.RaftAppliedIndex, status.RaftAppliedIndex)
		}
		return err
	})
	if theirs, ours := s.summary(learner.Client(s.T)), s.summary(s.client); theirs != ours {
		s.Fatalf("the learner has %s, and the voter %s", theirs, ours)
	}
}

func (s *store) summary(c *clientv3.Client) string {
	s.Helper()
	got, err := c.Get(s.ctx, prefix, clientv3.WithPrefix(), clientv3.WithCountOnly(), clientv3.WithSerializable())
	harness.Must(s.T, err)
	return fmt.Sprintf("%d keys at revision %d", got.Count, got.Header.Revision)
}

// deleteAll adds a tombstone to each key of the full member, and frees some leases, users and roles.
func (s *store) deleteAll() {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	_, err := s.client.Delete(ctx, prefix, clientv3.WithPrefix())
	harness.Await(s.T, "the deletion", func() error { // the request itself may time out
		if death := s.voter.Death(); death != "" {
			s.Fatal(death)
		}
		if left := s.summary(s.client); !strings.HasPrefix(left, "0 keys") {
			return fmt.Errorf("%s, after %v", left, err)
		}
		return nil
	})
	leases, err := s.client.Leases(ctx)
	harness.Must(s.T, err)
	for _, lease := range leases.Leases[:len(leases.Leases)/50] {
		harness.Must(s.T, errorOf(s.client.Revoke(ctx, lease.ID)))
	}
	roles, err := s.client.RoleList(ctx)
	harness.Must(s.T, err)
	for _, role := range roles.Roles[:len(roles.Roles)/5] {
		harness.Must(s.T, errorOf(s.client.RoleDelete(ctx, role)))
	}
}

// compact compacts twice, because a compaction keeps the tombstones at its own revision.
func (s *store) compact() {
	s.Helper()
	got, err := s.client.Get(s.ctx, "none")
	harness.Must(s.T, err)
	harness.Must(s.T, errorOf(s.client.Compact(s.ctx, got.Header.Revision, clientv3.WithCompactPhysical())))
	put, err := s.client.Put(s.ctx, "next", "")
	harness.Must(s.T, err)
	harness.Must(s.T, errorOf(s.client.Compact(s.ctx, put.Header.Revision, clientv3.WithCompactPhysical())))
	harness.Must(s.T, errorOf(s.client.Defragment(s.ctx, s.voter.Endpoint())))
}
