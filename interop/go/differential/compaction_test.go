package differential

import (
	"fmt"
	"math/rand"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

// etcd's compactions are physical here, because its hashes depend on whether
// one has ended before the next request. Kvorum's must not.
func TestHashesEqualEtcdsAfterCompactionsInQuickSuccession(t *testing.T) {
	random := rand.New(rand.NewSource(harness.Seed(t)))
	real, ours := harness.StartBoth(t)
	clients := []*clientv3.Client{real.Client(t), ours.Client(t)}
	hash := func(c *clientv3.Client, revision int64) string {
		got, err := pb.NewMaintenanceClient(c.ActiveConnection()).HashKV(t.Context(), &pb.HashKVRequest{Revision: revision})
		return fmt.Sprint(got.GetHash(), got.GetCompactRevision(), got.GetHashRevision(), err)
	}
	revision, compactions := int64(1), []int64{1}
	for step := range harness.Count(t, "KVORUM_OPS", 600, 10_000) {
		// Ten hashes are kept. On both servers, the oldest ones go only when the next compactions have ended.
		age := []int{0, 1, 2, 3, 5, 8, 20}[random.Intn(7)]
		asked := compactions[max(0, len(compactions)-1-age)]
		last := compactions[len(compactions)-1]
		if last < revision && random.Intn(3) == 0 {
			last += 1 + random.Int63n(revision-last)
			_, err := clients[0].Compact(t.Context(), last, clientv3.WithCompactPhysical())
			harness.Must(t, err)
			_, err = clients[1].Compact(t.Context(), last)
			harness.Must(t, err)
			compactions, asked = append(compactions, last), []int64{asked, asked, last}[random.Intn(3)]
		} else {
			op := clientv3.OpPut(fmt.Sprint(random.Intn(40)), fmt.Sprint(step))
			if random.Intn(3) == 0 {
				op = clientv3.OpDelete(fmt.Sprint(random.Intn(40)))
			}
			for _, c := range clients {
				done, err := c.Txn(t.Context()).Then(op).Commit()
				harness.Must(t, err)
				revision = done.Header.Revision
			}
		}
		for _, at := range []int64{asked, 0} {
			if want, got := hash(clients[0], at), hash(clients[1], at); got != want {
				t.Fatalf("step %d, revision %d, compactions %v: %s, and on etcd %s", step, at, compactions, got, want)
			}
		}
	}
}
