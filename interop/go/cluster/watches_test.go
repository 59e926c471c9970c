package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"kvorum.dev/interop/harness"
)

// Of Go's client, and as many of the Java client.
const watchClients, watchesPerClient = 10, 5

func TestNoWatchEndsOrMissesAnEventWhenLeadersAreKilled(t *testing.T) {
	kills := harness.Count(t, "KVORUM_LEADER_KILLS", 2, 100)
	members := harness.StartSubjects(t, 3)
	java := harness.Launch(t, []string{
		harness.Java(), "-XX:TieredStopAtLevel=1", "-cp", harness.Jar(), "testdata/Watches.java",
		harness.Endpoints(members), strconv.Itoa(watchClients), strconv.Itoa(watchesPerClient),
	}, nil, filepath.Join(t.TempDir(), "java.log"))
	results := make(chan error, watchClients*watchesPerClient)
	for range watchClients {
		client := clientOfAll(t, members)
		for range watchesPerClient {
			watch := client.Watch(clientv3.WithRequireLeader(t.Context()), "watched/", clientv3.WithPrefix(), clientv3.WithRev(2))
			go func() { results <- readEveryRevision(watch) }()
		}
	}
	if err := java.AwaitLog("watching", patience); err != nil {
		t.Fatal(err)
	}
	writing, stopWriting := context.WithCancel(t.Context())
	defer stopWriting()
	go writeSteadily(writing, clientOfAll(t, members))

	for kill := range kills {
		leader := leaderOf(t, members)
		leader.Kill()
		leader.Start(t)
		if len(results) > 0 {
			t.Fatalf("after %d kills: %v", kill+1, <-results)
		}
		if !java.Running() {
			t.Fatalf("after %d kills: %s", kill+1, java.Output())
		}
	}

	stopWriting()
	etcdctl(t, members[0], "put", "watched/end", "")
	for range cap(results) {
		select {
		case err := <-results:
			if err != nil {
				t.Fatal(err)
			}
		case <-time.After(patience):
			t.Fatal("a watch of Go's client has not received the last event")
		}
	}
	if !java.AwaitExit(patience) || java.Status() != 0 {
		t.Fatalf("the watches of the Java client: %s", java.Output())
	}
	t.Logf("%d kills, %d events for each of %d watches", kills, members[0].HashKV(t, 0).HashRevision-1, 2*cap(results))
}

func clientOfAll(t *testing.T, members []*harness.Member) *clientv3.Client {
	t.Helper()
	endpoints := strings.Split(harness.Endpoints(members), ",")
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

func leaderOf(t *testing.T, members []*harness.Member) (leader *harness.Member) {
	t.Helper()
	harness.Await(t, "a leader", func() error {
		for _, m := range members {
			if strings.Contains(harness.Page(t, m.Endpoint(), "/metrics"), "\netcd_server_is_leader 1\n") {
				leader = m
				return nil
			}
		}
		return errors.New("no member leads")
	})
	return leader
}

// writeSteadily makes at most 20 revisions a second. A put that fails is not repeated.
func writeSteadily(ctx context.Context, client *clientv3.Client) {
	pace := time.NewTicker(50 * time.Millisecond)
	defer pace.Stop()
	for ; ctx.Err() == nil; <-pace.C {
		one, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		_, _ = client.Put(one, "watched/key", "value")
		cancel()
	}
}

func readEveryRevision(watch clientv3.WatchChan) error {
	expected := int64(2)
	for response := range watch {
		if err := response.Err(); err != nil {
			return fmt.Errorf("a watch of Go's client has ended: %w", err)
		}
		for _, event := range response.Events {
			if event.Kv.ModRevision != expected {
				return fmt.Errorf("expected revision %d, got %d", expected, event.Kv.ModRevision)
			}
			if string(event.Kv.Key) == "watched/end" {
				return nil
			}
			expected++
		}
	}
	return errors.New("a watch of Go's client was closed")
}
