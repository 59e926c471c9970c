package abuse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

const (
	littleMemory = "512m"
	muchMemory   = "2g"
)

// small is a member of ours with little memory, and what a test does to it.
type small struct {
	*testing.T
	*harness.Member
	client *clientv3.Client
	ctx    context.Context
}

func startSmall(t *testing.T, flags ...string) *small {
	t.Helper()
	if harness.SubjectIsReal() {
		t.Skip("needs Kvorum as the server under test: etcd has no memory limit")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	t.Cleanup(cancel)
	s := &small{T: t, Member: harness.NewMember(t, "ours", harness.Subject(), flags...), ctx: ctx}
	s.start(littleMemory)
	return s
}

func (s *small) start(memory string) {
	s.Helper()
	s.Env = append(os.Environ(), "KVORUM_MEMORY="+memory)
	s.Start(s.T)
	s.client = s.Client(s.T)
}

// step fails the test if the member is gone afterwards.
func (s *small) step(name string, run func()) {
	s.Helper()
	began := time.Now()
	run()
	if death := s.Death(); death != "" {
		s.Fatalf("%s: %s", name, death)
	}
	s.Logf("%s: %.1f s", name, time.Since(began).Seconds())
}

// restart ends the member without warning, so that it meets in its log again what it did last.
func (s *small) restart(memory string) {
	s.Helper()
	before := s.count("none").Header.Revision
	s.step("restart with "+memory, func() {
		s.Kill()
		s.start(memory)
		if after := s.count("none").Header.Revision; after != before {
			s.Fatalf("revision %d after a restart, %d before", after, before)
		}
	})
}

func (s *small) count(prefix string) *clientv3.GetResponse {
	s.Helper()
	got, err := s.client.Get(s.ctx, prefix, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		s.Fatalf("counting %q: %v", prefix, err)
	}
	return got
}

// putMany puts keys of 11 bytes with values of 100, ten thousand in a transaction.
func (s *small) putMany(prefix string, count int, lease clientv3.LeaseID) {
	s.Helper()
	value := strings.Repeat("v", 100)
	for from := 0; from < count; from += 10_000 {
		var puts []clientv3.Op
		for i := from; i < min(count, from+10_000); i++ {
			key := fmt.Sprintf("%s%0*d", prefix, 11-len(prefix), i)
			puts = append(puts, clientv3.OpPut(key, value, clientv3.WithLease(lease)))
		}
		if _, err := s.client.Txn(s.ctx).Then(puts...).Commit(); err != nil {
			s.Fatalf("%s from %d on: %v", prefix, from, err)
		}
	}
}

// putLarge puts keys with values of a million bytes, some at a time.
func (s *small) putLarge(prefix string, count int) {
	s.Helper()
	value := strings.Repeat("v", 1_000_000)
	results := make(chan error, count)
	for worker := range 4 {
		go func() {
			for i := worker; i < count; i += 4 {
				_, err := s.client.Put(s.ctx, fmt.Sprintf("%s%04d", prefix, i), value)
				results <- err
			}
		}()
	}
	for range count {
		if err := <-results; err != nil {
			s.Fatal(err)
		}
	}
}

func (s *small) delete(prefix string, count int) {
	s.Helper()
	got, err := s.client.Delete(s.ctx, prefix, clientv3.WithPrefix())
	if err != nil || got.Deleted != int64(count) {
		s.Fatalf("deleting %d keys: %v, %v", count, got, err)
	}
}

// hear waits until a watcher of a prefix has been told of so many deletions, and whether they come with what was there.
func (s *small) hear(events clientv3.WatchChan, count int, previous bool) {
	s.Helper()
	for heard := 0; heard < count; {
		select {
		case response, open := <-events:
			if !open || response.Err() != nil {
				s.Fatalf("a watcher ended after %d events: %v", heard, response.Err())
			}
			for _, event := range response.Events {
				if event.Type != clientv3.EventTypeDelete || (event.PrevKv != nil) != previous {
					s.Fatalf("a watcher heard of %v", event)
				}
			}
			heard += len(response.Events)
		case <-time.After(patience):
			s.Fatalf("a watcher heard %d events, then nothing", heard)
		}
	}
}

func (s *small) mustRefuse(what string, err error) {
	s.Helper()
	if !errors.Is(err, rpctypes.ErrTooManyRequests) {
		s.Errorf("%s: %v", what, err)
	}
}

// TestValuesOfTenTimesTheirUsualSize lets four share a page of the db, which is
// written in one piece.
func TestValuesOfTenTimesTheirUsualSize(t *testing.T) {
	s := startSmall(t, "--max-request-bytes=20000000")
	keys := pb.NewKVClient(s.Dial(t))
	for i := range 8 {
		put := &pb.PutRequest{Key: []byte("huge"), Value: bytes.Repeat([]byte{byte(i)}, 16_000_000)}
		deadline := time.Now().Add(patience)
		for _, err := keys.Put(s.ctx, put); err != nil; _, err = keys.Put(s.ctx, put) {
			if !strings.Contains(err.Error(), "too many requests") || time.Now().After(deadline) {
				t.Fatal(err)
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	s.restart(littleMemory)
	mustServe(t, s.Member)
}

// Ten times what is usual, and then a restart that meets it in the log again.
func TestRequestsOfAnySizeFitASmallMember(t *testing.T) {
	harness.LongTier(t)
	s := startSmall(t, "--max-txn-ops=10000")
	many, large := harness.Count(t, "KVORUM_KEYS", 1_000_000, 1_000_000), harness.Count(t, "KVORUM_LARGE", 300, 300)
	var deleted int64
	s.step("many keys", func() { s.putMany("many", many, 0) })
	s.step("their deletion, watched", func() {
		live := s.client.Watch(s.ctx, "many", clientv3.WithPrefix(), clientv3.WithCreatedNotify())
		<-live
		s.delete("many", many)
		deleted = s.count("many").Header.Revision
		s.hear(live, many, false)
	})
	s.restart(littleMemory)
	s.step("watchers of the past", func() {
		past := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithRev(deleted)}
		s.hear(s.client.Watch(s.ctx, "many", past...), many, false)
		s.hear(s.client.Watch(s.ctx, "many00", append(past, clientv3.WithPrevKV())...), min(many, 100_000), true)
	})
	s.step("all of the past read", func() {
		got, err := s.client.Get(s.ctx, "many", clientv3.WithPrefix(), clientv3.WithRev(deleted-1))
		if err != nil || len(got.Kvs) != many {
			t.Fatalf("%d keys of the past: %v", len(got.Kvs), err)
		}
		s.HashKV(t, 0)
	})
	s.step("a lease of many keys", func() {
		lease, err := s.client.Grant(s.ctx, 6000)
		if err != nil {
			t.Fatal(err)
		}
		s.putMany("held", many/4, lease.ID)
		if _, err := s.client.Revoke(s.ctx, lease.ID); err != nil || s.count("held").Count != 0 {
			t.Fatalf("the end of a lease of many keys: %v", err)
		}
	})
	s.step("compaction of it all", func() {
		now := s.count("none").Header.Revision
		if _, err := s.client.Compact(s.ctx, now, clientv3.WithCompactPhysical()); err != nil {
			t.Fatal(err)
		}
	})
	s.restart(muchMemory)
	s.step("large values", func() { s.putLarge("large", large) })
	s.restart(littleMemory)
	s.step("requests about all of them", func() {
		all := clientv3.WithPrefix()
		guard := clientv3.Compare(clientv3.Value("large"), "!=", "none").WithPrefix()
		if got, err := s.client.Txn(s.ctx).If(guard).Then(clientv3.OpPut("guarded", "")).Commit(); err != nil || !got.Succeeded {
			t.Errorf("a guard on all: %v, %v", got, err)
		}
		_, err := s.client.Txn(s.ctx).Then(clientv3.OpPut("read", ""), clientv3.OpGet("large", all)).Commit()
		s.mustRefuse("a txn that reads all", err)
		_, err = s.client.Delete(s.ctx, "large", all, clientv3.WithPrevKV())
		s.mustRefuse("a deletion that returns all", err)
		snapshot, err := s.client.Snapshot(s.ctx)
		if err != nil {
			t.Fatal(err)
		}
		if size, err := io.Copy(io.Discard, snapshot); err != nil || size < int64(large)*1_000_000 {
			t.Errorf("a snapshot of %d bytes: %v", size, err)
		}
		s.delete("large", large)
	})
	s.restart(littleMemory)
	mustServe(t, s.Member)
}
