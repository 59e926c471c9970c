package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

var holdsUpTo = regexp.MustCompile(`holds all up to revision (\d+)\.`)

// TestTheSurvivorOfThreeServesAlone loses two members of three for good, and
// makes the third a cluster of its own with our etcdutl.
//
// The first dies before the writes, so that each of them is on both others when
// it is acknowledged. The second dies with the last answer, when the survivor
// may not have heard yet that this write is committed.
func TestTheSurvivorOfThreeServesAlone(t *testing.T) {
	etcdutl := harness.SubjectTool("etcdutl")
	random := rand.New(rand.NewPCG(uint64(harness.Seed(t)), 11))
	for i := range harness.Count(t, "KVORUM_LOSSES", 1, 6) {
		survivor := harness.Subject()
		if random.IntN(4) == 0 && i > 0 { // the shortest run tests ours
			survivor = harness.Reference()
		}
		writes, clean := 1+random.IntN(60), random.IntN(2) == 0
		t.Run(fmt.Sprintf("%d writes %d", i, writes), func(t *testing.T) {
			loseTwo(t, etcdutl, survivor, writes, clean)
		})
	}
}

func loseTwo(t *testing.T, etcdutl, binary string, writes int, clean bool) {
	members := found(t, harness.Reference(), harness.Reference(), binary)
	survivor := members[2]
	members[0].Kill()
	var last int64
	client := members[1].Client(t)
	for i := range writes {
		last = put(t, client, fmt.Sprintf("key%03d", i))
	}
	members[1].Kill()
	if clean {
		survivor.Terminate(t)
	} else {
		survivor.Kill()
	}

	began := time.Now()
	o := harness.Run(patience, "", nil, etcdutl, "recover", "--data-dir="+survivor.Dir)
	said := holdsUpTo.FindStringSubmatch(o.Stdout)
	if o.Status != 0 || said == nil || said[1] != fmt.Sprint(last) {
		t.Fatalf("status %d, not up to revision %d:\n%s%s", o.Status, last, o.Stdout, o.Stderr)
	}
	survivor.Start(t)
	alone := survivor.Client(t)
	if revision := put(t, alone, "new"); revision != last+1 {
		t.Errorf("the first write has revision %d, not %d", revision, last+1)
	}
	t.Logf("writable after %.2f s", time.Since(began).Seconds())
	if took := time.Since(began); harness.IsLongTier() && took > 10*time.Second {
		t.Errorf("it took %v until a write", took)
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	found, err := alone.Get(ctx, "key", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil || found.Count != int64(writes) {
		t.Errorf("%v: %v, of %d writes", err, found, writes)
	}
	if list, err := alone.MemberList(ctx); err != nil || len(list.Members) != 1 {
		t.Errorf("%v: members %v", err, list)
	}
	survivor.Terminate(t)
}

// put writes until it is acknowledged, and tells the revision. After a leader
// was killed the first tries may fail, without an effect.
func put(t *testing.T, client *clientv3.Client, key string) int64 {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	// A request that was forwarded to a dead leader gets no answer, so each try has a timeout.
	for timeout := time.Second; ; timeout += time.Second {
		try, cancel := context.WithTimeout(ctx, timeout)
		absent := clientv3.Compare(clientv3.CreateRevision(key), "=", 0)
		answer, err := client.Txn(try).If(absent).Then(clientv3.OpPut(key, "value")).Else(clientv3.OpGet(key)).Commit()
		cancel()
		if err == nil && answer.Succeeded {
			return answer.Header.Revision
		}
		if err == nil {
			return answer.Responses[0].GetResponseRange().Kvs[0].ModRevision
		}
		if ctx.Err() != nil {
			t.Fatalf("put %s: %v", key, err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}
