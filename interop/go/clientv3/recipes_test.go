package clientv3

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.etcd.io/etcd/client/v3/leasing"

	"kvorum.dev/interop/harness"
)

func TestMutexesExcludeEachOther(t *testing.T) {
	ctx, m, _ := start(t)
	counter, inside := 0, 0
	var wait sync.WaitGroup
	for range 5 {
		c := m.Client(t)
		wait.Go(func() {
			session, err := concurrency.NewSession(c, concurrency.WithTTL(30))
			if err != nil {
				t.Error(err)
				return
			}
			defer session.Close()
			mutex := concurrency.NewMutex(session, "mutex")
			for range 10 {
				if err := mutex.Lock(ctx); err != nil {
					t.Error(err)
					return
				}
				inside++
				counter += inside // only ever 1 when alone
				inside--
				if err := mutex.Unlock(ctx); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	wait.Wait()
	if counter != 50 {
		t.Errorf("%d instead of 50", counter)
	}
}

func TestTryLockRefusesWhatAnotherHolds(t *testing.T) {
	ctx, m, c := start(t)
	first := must(concurrency.NewSession(c))(t)
	second := must(concurrency.NewSession(m.Client(t)))(t)
	if err := concurrency.NewMutex(first, "m").TryLock(ctx); err != nil {
		t.Fatal(err)
	}
	waiting := concurrency.NewMutex(second, "m")
	if err := waiting.TryLock(ctx); !errors.Is(err, concurrency.ErrLocked) {
		t.Errorf("%v", err)
	}
	first.Close() // revokes its lease, which frees the lock
	if err := waiting.Lock(ctx); err != nil {
		t.Error(err)
	}
}

func TestElectionsHaveOneLeaderAfterTheOther(t *testing.T) {
	ctx, m, c := start(t)
	observer := concurrency.NewElection(must(concurrency.NewSession(c))(t), "election")
	observed := observer.Observe(ctx)
	for i := range 3 {
		session := must(concurrency.NewSession(m.Client(t)))(t)
		election := concurrency.NewElection(session, "election")
		if err := election.Campaign(ctx, fmt.Sprint("leader ", i)); err != nil {
			t.Fatal(err)
		}
		if leader := must(observer.Leader(ctx))(t); string(leader.Kvs[0].Value) != fmt.Sprint("leader ", i) {
			t.Errorf("%v", leader)
		}
		if err := election.Proclaim(ctx, fmt.Sprint("proclaimed ", i)); err != nil {
			t.Fatal(err)
		}
		for answer := range observed {
			if string(answer.Kvs[0].Value) == fmt.Sprint("proclaimed ", i) {
				break
			}
		}
		if i%2 == 0 {
			if err := election.Resign(ctx); err != nil {
				t.Fatal(err)
			}
		} else {
			session.Close()
		}
	}
	if _, err := observer.Leader(ctx); !errors.Is(err, concurrency.ErrElectionNoLeader) {
		t.Errorf("%v", err)
	}
}

func TestBarriersHoldWhoComesUntilTheyAreReleased(t *testing.T) {
	_, m, c := start(t)
	if err := recipe.NewBarrier(c, "never held").Wait(); err != nil {
		t.Error(err)
	}
	barrier := recipe.NewBarrier(c, "held")
	if err := barrier.Hold(); err != nil {
		t.Fatal(err)
	}
	through := make(chan error)
	go func() { through <- recipe.NewBarrier(m.Client(t), "held").Wait() }()
	if err := barrier.Release(); err != nil {
		t.Error(err)
	}
	if err := <-through; err != nil {
		t.Error(err)
	}
}

func TestDoubleBarriersLetAllInAndOutTogether(t *testing.T) {
	_, m, _ := start(t)
	var wait sync.WaitGroup
	for range 3 {
		session := must(concurrency.NewSession(m.Client(t)))(t)
		wait.Go(func() {
			both := recipe.NewDoubleBarrier(session, "both", 3)
			if err := both.Enter(); err != nil {
				t.Error(err)
			}
			if err := both.Leave(); err != nil {
				t.Error(err)
			}
		})
	}
	wait.Wait()
}

func TestSoftwareTransactionsLoseNoUpdate(t *testing.T) {
	ctx, m, c := start(t)
	for i := range 5 {
		must(c.Put(ctx, fmt.Sprint("account/", i), "100"))(t)
	}
	var wait sync.WaitGroup
	for w := range 6 {
		client := m.Client(t)
		wait.Go(func() {
			for n := range 20 {
				from, to := fmt.Sprint("account/", (w+n)%5), fmt.Sprint("account/", (w*3+n*2+1)%5)
				if from == to {
					continue
				}
				transfer := func(stm concurrency.STM) error {
					var a, b int
					fmt.Sscan(stm.Get(from), &a)
					fmt.Sscan(stm.Get(to), &b)
					stm.Put(from, fmt.Sprint(a-1))
					stm.Put(to, fmt.Sprint(b+1))
					return nil
				}
				level := concurrency.WithIsolation([]concurrency.Isolation{
					concurrency.SerializableSnapshot, concurrency.Serializable, concurrency.RepeatableReads}[n%3])
				if _, err := concurrency.NewSTM(client, transfer, level, concurrency.WithAbortContext(ctx)); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wait.Wait()
	sum := 0
	for _, kv := range must(c.Get(ctx, "account/", clientv3.WithPrefix()))(t).Kvs {
		var balance int
		fmt.Sscan(string(kv.Value), &balance)
		sum += balance
	}
	if sum != 500 {
		t.Errorf("500 became %d", sum)
	}
}

// putLeased puts a key with a new lease. If the lease expires before the put,
// putLeased grants another one.
func putLeased(ctx context.Context, t *testing.T, c *clientv3.Client, key string, ttl int64) (*clientv3.LeaseGrantResponse, int64) {
	t.Helper()
	for {
		began := time.Now()
		lease := must(c.Grant(ctx, ttl))(t)
		put, err := c.Put(ctx, key, "v", clientv3.WithLease(lease.ID))
		if !errors.Is(err, rpctypes.ErrLeaseNotFound) || time.Since(began) < time.Duration(lease.TTL)*time.Second {
			return lease, must(put, err)(t).Header.Revision
		}
	}
}

// keepsAlive tells whether renewals keep a lease for longer than its TTL.
func keepsAlive(ctx context.Context, t *testing.T, c *clientv3.Client, ttl int64) bool {
	t.Helper()
	kept, _ := putLeased(ctx, t, c, "kept", ttl)
	overdue := time.Now().Add(time.Duration(ttl+1) * time.Second)
	alive := must(c.KeepAlive(ctx, kept.ID))(t)
	for time.Now().Before(overdue) {
		answer := <-alive
		if answer == nil {
			return false
		}
		if answer.TTL != ttl {
			t.Fatalf("%v", answer)
		}
	}
	if must(c.Get(ctx, "kept"))(t).Count != 1 {
		return false
	}
	if _, err := c.Revoke(ctx, kept.ID); err != nil {
		t.Logf("revoking: %v", err)
		return false
	}
	for answer := range alive { // closes once the client learns of it
		_ = answer
	}
	return true
}

func TestKeptLeasesLiveAndForgottenOnesExpire(t *testing.T) {
	ctx, _, c := start(t)
	forgotten, revision := putLeased(ctx, t, c, "forgotten", 1)
	if forgotten.TTL != 2 {
		t.Errorf("the least TTL is %d, not 2", forgotten.TTL)
	}
	// A stall of the machine can end a short lease. A server that ignores renewals loses the long ones too.
	if !keepsAlive(ctx, t, c, 2) && !keepsAlive(ctx, t, c, 8) && !keepsAlive(ctx, t, c, 32) {
		t.Error("a kept lease has expired")
	}
	gone := c.Watch(ctx, "forgotten", clientv3.WithRev(revision+1))
	if e := (<-gone).Events; len(e) != 1 || e[0].Type != clientv3.EventTypeDelete {
		t.Errorf("%v", e)
	}
	if left := must(c.TimeToLive(ctx, forgotten.ID))(t); left.TTL != -1 {
		t.Errorf("%v", left)
	}
}

func TestLeasesSurviveARestart(t *testing.T) {
	ctx, m, c := start(t)
	lease, _ := putLeased(ctx, t, c, "long", 1000)
	putLeased(ctx, t, c, "short", 2)
	m.Kill()
	m.Start(t)
	left := must(c.TimeToLive(ctx, lease.ID, clientv3.WithAttachedKeys()))(t)
	if left.GrantedTTL != 1000 || len(left.Keys) != 1 {
		t.Errorf("%+v", left)
	}
	harness.Await(t, "the short lease to expire after the restart", func() error {
		if must(c.Get(ctx, "short"))(t).Count > 0 {
			return errors.New("its key is still there")
		}
		return nil
	})
}

func TestLeasingCachesStayCoherent(t *testing.T) {
	ctx, m, c := start(t)
	caching, stop, err := leasing.NewKV(m.Client(t), "leases/")
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	must(c.Put(ctx, "k", "1"))(t)
	must(caching.Get(ctx, "k"))(t)
	must(caching.Put(ctx, "k", "2"))(t)
	if got := must(c.Get(ctx, "k"))(t); string(got.Kvs[0].Value) != "2" {
		t.Errorf("%v", got)
	}
	if got := must(caching.Get(ctx, "k"))(t); string(got.Kvs[0].Value) != "2" {
		t.Errorf("%v", got)
	}
	cancelled, cancel := context.WithCancel(ctx)
	cancel()
	if _, err := caching.Get(cancelled, "other"); err == nil {
		t.Error("a cancelled call succeeds")
	}
}
