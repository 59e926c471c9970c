package differential

import (
	"fmt"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/harness"
)

// TestAnExpiredLeaseDeletesItsKeysInOneRevision is apart from the random
// requests, as only time decides when a lease expires.
func TestAnExpiredLeaseDeletesItsKeysInOneRevision(t *testing.T) {
	// The minimum TTL is one and a half election timeouts, rounded up. If the
	// machine is too slow for the default, the test starts again with a longer one.
	var r *run
	for election := time.Second; r == nil; election *= 4 {
		if election > 16*time.Second {
			t.Fatal("the writes never fit into the minimum TTL")
		}
		r = startWithShortLeases(t, election)
	}
	alive := func(side *side) int {
		a := performBounded(leasesCall(), side)
		if a.err != nil {
			t.Fatal(a.err)
		}
		return len(a.messages[0].(*pb.LeaseLeasesResponse).Leases)
	}
	for deadline := time.Now().Add(callTimeout); alive(r.real) > 0 || alive(r.ours) > 0; time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("leases still alive: real %d, ours %d", alive(r.real), alive(r.ours))
		}
	}
	r.do(rangeCall(&pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}}))
	for _, ttl := range []int64{0, -5, 1, 2} {
		r.do(timeToLiveCall(&pb.LeaseTimeToLiveRequest{ID: 100 + ttl, Keys: true}))
		r.do(keepAliveCall(100 + ttl))
	}
	r.barrier(r.watches...)
	r.do(hashKVCall(0))
}

// startWithShortLeases starts a run and attaches keys to leases of the minimum
// TTL. It returns nil if a lease may have expired before the last write.
func startWithShortLeases(t *testing.T, election time.Duration) *run {
	r := startRun(t, harness.Seed(t), fmt.Sprintf("--election-timeout=%d", election.Milliseconds()))
	r.createWatcher(r.watches[0], &pb.WatchCreateRequest{Key: []byte("l/"), RangeEnd: []byte("l0"), PrevKv: true})
	minimumTTL := (election*3/2 + time.Second - 1).Truncate(time.Second)
	began := time.Now()
	late := func() bool { return time.Since(began) >= minimumTTL }
	r.excused = func(_, _ answer) bool { return late() }
	for _, ttl := range []int64{0, -5, 1, 2} { // all raised to the minimum
		r.do(grantCall(&pb.LeaseGrantRequest{ID: 100 + ttl, TTL: ttl}))
		for _, key := range []string{"l/c", "l/a", "l/b"} {
			r.do(putCall(&pb.PutRequest{Key: []byte(key), Value: []byte("v"), Lease: 100 + ttl}))
		}
	}
	r.do(putCall(&pb.PutRequest{Key: []byte("l/detached"), Lease: 102}))
	r.do(putCall(&pb.PutRequest{Key: []byte("l/detached")}))
	r.excused = nil
	if late() {
		t.Logf("the writes took longer than the minimum TTL of %v", minimumTTL)
		r.real.member.Kill()
		r.ours.member.Kill()
		return nil
	}
	return r
}
