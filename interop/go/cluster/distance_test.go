package cluster

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

const (
	roundTrip  = 40 * time.Millisecond
	manyLeases = 10_000
	shortTTL   = 10
)

// foundFarApart starts a cluster whose members are one roundTrip apart. The first member leads.
func foundFarApart(t *testing.T, binaries ...string) []*harness.Member {
	t.Helper()
	harness.LongTier(t)
	var members []*harness.Member
	var peers []string
	for i, binary := range binaries {
		m := newMember(t, fmt.Sprintf("m%d", i), binary)
		url := fmt.Sprintf("http://127.0.0.1:%d", harness.StartRelay(t, m.PeerPort, roundTrip))
		m.Flags = append(m.Flags, "--initial-advertise-peer-urls="+url)
		members, peers = append(members, m), append(peers, m.Name+"="+url)
	}
	for _, m := range members {
		m.Flags = append(m.Flags, "--initial-cluster="+strings.Join(peers, ","))
	}
	harness.StartAll(t, members...)
	lead(t, members, members[0])
	return members
}

func threeOfOursFarApart(t *testing.T) []*harness.Member {
	t.Helper()
	return foundFarApart(t, harness.Subject(), harness.Subject(), harness.Subject())
}

// keepLeases keeps count leases alive for a minute on the client's one stream.
// It calls meanwhile after 20 s, and fails if the client or the cluster has lost a lease.
func keepLeases(t *testing.T, client *clientv3.Client, count int, meanwhile func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var next, lost, shortened atomic.Int64
	var granters sync.WaitGroup
	for range 200 {
		granters.Go(func() {
			for next.Add(1) <= int64(count) {
				lease, err := client.Grant(ctx, shortTTL)
				var responses <-chan *clientv3.LeaseKeepAliveResponse
				if err == nil {
					responses, err = client.KeepAlive(ctx, lease.ID)
				}
				if err != nil {
					t.Error(err)
					return
				}
				go func() {
					for response := range responses {
						if response.TTL < shortTTL {
							shortened.Add(1)
						}
					}
					lost.Add(1)
				}()
			}
		})
	}
	granters.Wait()
	time.Sleep(20 * time.Second)
	meanwhile()
	time.Sleep(40 * time.Second)
	alive, err := client.Leases(ctx)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d responses had less than the whole TTL", shortened.Load())
	if lost.Load() > 0 || len(alive.Leases) != count {
		t.Errorf("of %d leases, the client has lost %d, and the cluster has %d", count, lost.Load(), len(alive.Leases))
	}
}

func TestManyLeasesLiveAtAFarLeader(t *testing.T) {
	keepLeases(t, threeOfOursFarApart(t)[0].Client(t), manyLeases, func() {})
}

func TestManyLeasesLiveAtAFarFollower(t *testing.T) {
	keepLeases(t, threeOfOursFarApart(t)[1].Client(t), manyLeases, func() {})
}

// The connections of a frozen leader stay open, so no error tells the follower to ask the next leader.
func TestManyLeasesOutliveAFarLeaderThatFreezes(t *testing.T) {
	members := threeOfOursFarApart(t)
	keepLeases(t, members[1].Client(t), manyLeases, func() { members[0].Process().Signal(syscall.SIGSTOP) })
}

func TestManyLeasesOutliveAFarLeaderThatIsKilled(t *testing.T) {
	members := threeOfOursFarApart(t)
	client := members[0].Client(t)
	keepLeases(t, client, manyLeases, func() {
		client.SetEndpoints(members[0].Endpoint(), members[1].Endpoint(), members[2].Endpoint())
		members[0].Kill()
	})
}

func TestManyLeasesLiveAtOurFarFollowerOfEtcd(t *testing.T) {
	members := foundFarApart(t, harness.Reference(), harness.Subject(), harness.Reference())
	keepLeases(t, members[1].Client(t), manyLeases, func() {})
}

// etcd forwards the renewals of a stream one by one, so it cannot keep many leases under any leader.
func TestAFewLeasesLiveAtEtcdsFarFollowerOfOurs(t *testing.T) {
	members := foundFarApart(t, harness.Subject(), harness.Reference(), harness.Subject())
	keepLeases(t, members[1].Client(t), 20, func() {})
}

func TestManyLeasesLiveThroughTheProxyOfAFarFollower(t *testing.T) {
	proxy := threeOfOursFarApart(t)[1].StartProxy(t, "grpc-proxy")
	keepLeases(t, proxy.Client(t), manyLeases, func() {})
}

// The client repeats each unanswered renewal twice a second, so the pause leaves several times the usual load.
func TestManyLeasesOutliveAPauseOfTheProxy(t *testing.T) {
	proxy := threeOfOursFarApart(t)[1].StartProxy(t, "grpc-proxy")
	keepLeases(t, proxy.Client(t), manyLeases, func() {
		proxy.Signal(syscall.SIGSTOP)
		time.Sleep(3 * time.Second)
		proxy.Signal(syscall.SIGCONT)
	})
}

// One round trip for each message would take 40 s.
func TestStreamsOfAFarFollowerTakeNoRoundTripForEachMessage(t *testing.T) {
	const messages, limit = 1_000, 10 * time.Second
	follower := threeOfOursFarApart(t)[1]
	lease, err := follower.Client(t).Grant(t.Context(), 600)
	if err != nil {
		t.Fatal(err)
	}

	t.Run("renewals through the JSON gateway", func(t *testing.T) {
		body := strings.NewReader(strings.Repeat(fmt.Sprintf(`{"ID":"%d"}`, lease.ID), messages))
		client := http.Client{Timeout: limit}
		response, err := client.Post("http://"+follower.Endpoint()+"/v3/lease/keepalive", "application/json", body)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		renewed := 0
		for lines := bufio.NewScanner(response.Body); lines.Scan(); renewed++ {
			if !strings.Contains(lines.Text(), `"TTL":"`) {
				t.Fatal(lines.Text())
			}
		}
		if renewed != messages {
			t.Errorf("%d of %d renewals were answered", renewed, messages)
		}
	})

	fromAfar := &harness.Member{ClientPort: harness.StartRelay(t, follower.ClientPort, roundTrip)}
	for name, client := range map[string]*clientv3.Client{
		"watches of a far client":     fromAfar.Client(t),
		"watches through a far proxy": fromAfar.StartProxy(t, "grpc-proxy").Client(t),
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			stream, err := pb.NewWatchClient(client.ActiveConnection()).Watch(ctx)
			for i := 0; i < messages && err == nil; i++ {
				create := &pb.WatchCreateRequest{Key: fmt.Append(nil, i)}
				err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
			}
			for i := 0; i < messages && err == nil; i++ {
				_, err = stream.Recv()
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
}
