package cluster

import (
	"context"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

func TestAProxyFollowsItsClusterAsMembersDie(t *testing.T) {
	members := found(t, harness.Subject(), harness.Reference(), harness.Subject())
	client := members[0].StartProxy(t, "grpc-proxy", "--endpoints-auto-sync-interval=200ms").Client(t)
	ordered := members[2].StartProxy(t, "grpc-proxy", "--experimental-serializable-ordering").Client(t)
	// read asks until a member answers that is not the one given, and says which
	read := func(other uint64, options ...clientv3.OpOption) uint64 {
		t.Helper()
		for deadline := time.Now().Add(patience); time.Now().Before(deadline); {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			answer, err := client.Get(ctx, "k", options...)
			cancel()
			if err == nil && answer.Header.MemberId != other {
				return answer.Header.MemberId
			}
		}
		t.Fatal("no other member answers")
		return 0
	}
	read(read(0)) // it has heard of more than the one it was given
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()
	harness.Await(t, "an ordered read", func() error { // the first one needs a leader
		_, err := ordered.Get(ctx, "k", clientv3.WithSerializable())
		return err
	})
	watch := ordered.Watch(clientv3.WithRequireLeader(ctx), "k")

	members[0].Kill()
	read(0)
	members[1].Kill()
	read(0, clientv3.WithSerializable())
	if end := <-watch; end.Err() == nil || end.Err().Error() != "etcdserver: no leader" {
		t.Errorf("a watch that wants a leader: %v", end.Err())
	}
	brief, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if answer, err := ordered.Get(brief, "k", clientv3.WithSerializable()); err == nil {
		t.Errorf("a member that may be behind has answered: %v", answer)
	}
}
