package differential

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"kvorum.dev/interop/harness"
)

const noSync = "--unsafe-no-fsync"

func TestTransactionsWithRangesBetweenTheirWritesGetEtcdsAnswers(t *testing.T) {
	real, ours := harness.StartBoth(t, noSync)
	compareTransactions(t, real, ours)
}

func TestEachMemberOfAMixedClusterGivesEtcdsAnswersToTransactionsAndKeepsEtcdsHash(t *testing.T) {
	harness.LongTier(t)
	binaries := []string{harness.Subject(), harness.Reference(), harness.Subject()}
	members := harness.StartCluster(t, binaries, noSync, harness.SteadyLeader)
	compareTransactions(t, harness.StartReference(t, noSync), members...)
}

// txnRun sends each request to a lone etcd, and to one member of the cluster under test.
type txnRun struct {
	run
	members []*side
	covered map[string]int
}

func compareTransactions(t *testing.T, real *harness.Member, members ...*harness.Member) {
	r := &txnRun{covered: map[string]int{}}
	r.pair = &pair{t: t, real: newSide(t, real), kinds: map[string]int{}, refusals: map[string]int{}}
	r.world = &world{draw: newDraw(harness.Seed(t)), revision: 1, compacted: -1}
	for _, m := range members {
		r.members = append(r.members, newSide(t, m))
	}
	r.load()
	txns := harness.Count(t, "KVORUM_TXNS", 150, 3_000)
	r.repeat(txns, func() { r.sendTxn(txnCall(r.world.newTxnDraw(true).txn(2))) })
	r.requireCoverage() // before the concurrent transactions, whose order the seed does not decide
	r.repeat(txns/10, func() { r.sendConcurrently(8) })
	fmt.Printf("%s\n%s\n", summary("covered", r.covered), summary("refusals", r.refusals))
}

// repeat takes steps on the members in turn. Between the steps, it replaces deleted keys and sometimes compacts.
func (r *txnRun) repeat(steps int, step func()) {
	for range steps {
		r.operation++
		r.use(r.members[r.operation%len(r.members)])
		step()
		r.send(txnCall(r.world.newTxnDraw(false).puts(r.world.IntN(80))))
		if r.operation%60 == 0 {
			r.compareHashes()
			r.compactSome()
		}
	}
	r.compareHashes()
}

// load puts each key in its own revision, so that sorts by revision have few ties.
func (r *txnRun) load() {
	r.ours = r.members[0]
	for _, id := range leaseIDs {
		r.send(grantCall(&pb.LeaseGrantRequest{ID: id, TTL: 100_000}))
	}
	for _, n := range r.world.Perm(manyKeys) {
		r.send(putCall(&pb.PutRequest{Key: numberedKey(n), Value: r.world.value()}))
	}
	r.compactSome()
}

// use sends the next requests to this member. The linearizable range makes the member apply all earlier writes, which
// a serializable transaction would not wait for.
func (r *txnRun) use(member *side) {
	r.ours = member
	request := r.world.newTxnDraw(false).numberedRange()
	request.Serializable = false
	r.send(rangeCall(request))
}

// send compares the answers without the IDs of cluster and member.
func (r *txnRun) send(c call) answer {
	r.t.Helper()
	a := r.do(call{c.request, func(ctx context.Context, s *side) answer {
		a := c.perform(ctx, s)
		if h := headerOf(a); h != nil {
			h.ClusterId, h.MemberId = 0, 0
		}
		return a
	}})
	r.note(a)
	return a
}

// headerOf is nil after an error.
func headerOf(a answer) *pb.ResponseHeader {
	if a.err != nil {
		return nil
	}
	return a.messages[0].(interface{ GetHeader() *pb.ResponseHeader }).GetHeader()
}

func (r *txnRun) sendTxn(c call) {
	r.t.Helper()
	before := r.world.revision
	if a := r.send(c); r.world.revision > before {
		r.cover(c.request.(*pb.TxnRequest), a.messages[0].(*pb.TxnResponse), "")
	}
}

// sendConcurrently lets the members apply later transactions while they still read for earlier ones. The lone etcd
// then gets the transactions in the order of their revisions.
func (r *txnRun) sendConcurrently(count int) {
	type sent struct {
		call   call
		member *side
		answer answer
	}
	all := make([]sent, count)
	for i := range all {
		all[i] = sent{call: txnCall(r.world.newTxnDraw(false).writingTxn()), member: r.members[i%len(r.members)]}
	}
	var running sync.WaitGroup
	for i := range all {
		running.Go(func() { all[i].answer = performBounded(all[i].call, all[i].member) })
	}
	running.Wait()
	slices.SortFunc(all, func(a, b sent) int {
		return cmp.Compare(headerOf(a.answer).GetRevision(), headerOf(b.answer).GetRevision())
	})
	for _, one := range all {
		r.ours = one.member
		r.sendTxn(call{one.call.request, func(ctx context.Context, s *side) answer {
			if s == r.real {
				return one.call.perform(ctx, s)
			}
			return one.answer
		}})
	}
}

func (r *txnRun) compareHashes() {
	for _, member := range r.members {
		r.use(member)
		r.send(hashKVCall(r.world.revision))
	}
}

// compactSome keeps the current revision out of the compaction, because its HashKV would have two right answers.
func (r *txnRun) compactSome() {
	revision := min(r.world.liveRevision(), r.world.revision-1)
	if r.send(compactCall(&pb.CompactionRequest{Revision: revision, Physical: r.world.chance(50)})).err == nil {
		r.world.compacted = revision
	}
}

// cover counts the reads that a writing transaction has executed.
func (r *txnRun) cover(request *pb.TxnRequest, response *pb.TxnResponse, place string) {
	ops := request.Failure
	if response.Succeeded {
		ops = request.Success
	}
	length := func(keys int64) string {
		if keys > shortRangeMax {
			return "long"
		}
		return "short"
	}
	for i, op := range ops {
		switch result := response.Responses[i].Response.(type) {
		case *pb.ResponseOp_ResponseRange:
			r.covered[place+length(result.ResponseRange.Count)+" range"]++
			r.covered[fmt.Sprint(length(result.ResponseRange.Count), " range by ", op.GetRequestRange().SortTarget)]++
		case *pb.ResponseOp_ResponseDeleteRange:
			if deleted := result.ResponseDeleteRange; len(deleted.PrevKvs) > 0 {
				r.covered[length(deleted.Deleted)+" deletion with prev_kv"]++
			}
		case *pb.ResponseOp_ResponseTxn:
			r.cover(op.GetRequestTxn(), result.ResponseTxn, "nested ")
		}
	}
}

// requireCoverage fails if the requests have missed a kind of read or of error.
func (r *txnRun) requireCoverage() {
	for _, length := range []string{"short", "long"} {
		wanted := []string{length + " range", "nested " + length + " range", length + " deletion with prev_kv"}
		for _, target := range pb.RangeRequest_SortTarget_name {
			wanted = append(wanted, length+" range by "+target)
		}
		for _, name := range wanted {
			if r.covered[name] == 0 {
				r.t.Errorf("no writing transaction had a %s", name)
			}
		}
	}
	for _, err := range []error{rpctypes.ErrGRPCCompacted, rpctypes.ErrGRPCFutureRev} {
		if r.refusals[err.Error()] == 0 {
			r.t.Errorf("no transaction was refused with %v", err)
		}
	}
}
