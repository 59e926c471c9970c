package cluster

import (
	"errors"
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"kvorum.dev/interop/harness"
)

// A follower has forwarded a put, and the leader dies before it has read the put.
func TestAPutInFlightEndsSoonWhenTheLeaderDies(t *testing.T) {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("etcd waits for the request timeout of 7 s")
	}
	members := harness.StartSubjects(t, 3)
	leader, follower := members[0], members[1]
	lead(t, members, leader)
	client := follower.Client(t)
	put(t, client, "ready")

	leader.Process().Signal(syscall.SIGSTOP)
	_, err := syscall.Wait4(leader.Process().Pid(), nil, syscall.WUNTRACED, nil) // until all its threads have stopped
	harness.Must(t, err)
	begun, ended := time.Now(), make(chan error, 1)
	go func() {
		_, err := client.Put(t.Context(), "key", "value")
		ended <- err
	}()
	awaitPage(t, follower, "/metrics", "\netcd_server_proposals_pending 1\n")
	leader.Kill()

	err, took := <-ended, time.Since(begun)
	if took > 3500*time.Millisecond || err != nil && !errors.Is(err, rpctypes.ErrTimeoutDueToLeaderFail) {
		t.Errorf("the put ended after %v with %v", took, err)
	}
	t.Logf("%v after %v", err, took)
}

// The follower has no leader yet when the watches reach it. That is a race, so there are several watches.
func TestAWatchOfEtcdctlGoesOnAtAFollowerWhenItsLeaderIsKilled(t *testing.T) {
	harness.LongTier(t)
	members := harness.StartSubjects(t, 3, harness.SteadyLeader)
	leader, follower := members[0], members[1]
	lead(t, members, leader)
	follower.Process().Signal(syscall.SIGSTOP) // so that all watches settle on the leader
	var watches []*harness.Process
	for range 4 {
		line := []string{harness.SubjectTool("etcdctl"), "--endpoints=" + harness.Endpoints(members[:2]), "watch", "key"}
		watches = append(watches, harness.Launch(t, line, nil, filepath.Join(t.TempDir(), "log")))
	}
	awaitPage(t, leader, "/metrics", fmt.Sprintln("\netcd_debugging_mvcc_watcher_total", len(watches)))
	follower.Process().Signal(syscall.SIGCONT)
	mustAllShow := func(value string) {
		etcdctl(t, follower, "put", "key", value)
		for _, watch := range watches {
			if err := watch.AwaitLog(value, patience); err != nil {
				t.Fatalf("%v: %s", err, watch.Output())
			}
		}
	}
	mustAllShow("before the kill")

	leader.Kill()

	mustAllShow("after the kill")
}
