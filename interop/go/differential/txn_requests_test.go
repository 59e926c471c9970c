package differential

import (
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const (
	manyKeys = 600
	// shortRangeMax is KvTxn.SHORT_RANGE_ENTRIES_MAX. Kvorum reads a longer range of a writing transaction off the
	// apply loop, on a view of that point of the transaction.
	shortRangeMax = 128
)

func numberedKey(n int) []byte { return fmt.Appendf(nil, "t/%04d", n) }

// txnDraw draws one transaction over the numbered keys. etcd refuses a transaction that puts a key twice, or puts and
// deletes it. So all deletions stay inside one interval, and the puts take different keys outside it.
type txnDraw struct {
	*world
	deletedFrom, deletedTo int
	unwritten              []int
	// mayFail allows errors that depend on the state of the store.
	mayFail bool
}

func (w *world) newTxnDraw(mayFail bool) *txnDraw {
	d := &txnDraw{world: w, mayFail: mayFail}
	width := 1 + w.IntN(4)
	if w.chance(10) {
		width = pick(w.draw, shortRangeMax-3+w.IntN(30), 300, 400)
	}
	d.deletedFrom = w.IntN(manyKeys - width + 1)
	d.deletedTo = d.deletedFrom + width
	for _, n := range w.Perm(manyKeys) {
		if n < d.deletedFrom || n >= d.deletedTo {
			d.unwritten = append(d.unwritten, n)
		}
	}
	return d
}

// numberedSpan is one key, or an interval that is short, near the limit of a short range, or long.
func (d *txnDraw) numberedSpan() (key, end []byte) {
	width := pick(d.draw, 0, 1+d.IntN(20), shortRangeMax-3+d.IntN(30), 200+d.IntN(300), manyKeys)
	from := d.IntN(manyKeys - width + 1)
	if width < shortRangeMax && d.chance(60) { // at a key that this transaction may write
		from = pick(d.draw, d.deletedFrom, d.unwritten[0])
	}
	switch {
	case width == 0:
		return numberedKey(from), nil
	case d.chance(10):
		return numberedKey(from), []byte{0}
	default:
		return numberedKey(from), numberedKey(from + width)
	}
}

func (d *txnDraw) numberedRange() *pb.RangeRequest {
	r := d.rangeRequest()
	r.Key, r.RangeEnd = d.numberedSpan()
	r.SortOrder = pick(d.draw, pb.RangeRequest_NONE, pb.RangeRequest_ASCEND, pb.RangeRequest_DESCEND)
	r.SortTarget = pick(d.draw, pb.RangeRequest_KEY, pb.RangeRequest_KEY, pb.RangeRequest_VERSION,
		pb.RangeRequest_CREATE, pb.RangeRequest_MOD, pb.RangeRequest_VALUE)
	if !d.mayFail || d.chance(70) {
		r.Revision = pick(d.draw, 0, 0, 0, d.liveRevision())
	}
	if d.chance(15) { // a bound at the revision of this transaction's own writes
		bound := pick(d.draw, &r.MinModRevision, &r.MaxModRevision, &r.MinCreateRevision, &r.MaxCreateRevision)
		*bound = d.revision + d.Int64N(2)
	}
	return r
}

func (d *txnDraw) putOp() *pb.RequestOp {
	r := &pb.PutRequest{Value: d.value(), PrevKv: d.chance(30)}
	if d.mayFail && d.chance(10) {
		r = d.putRequest()
	}
	r.Key, d.unwritten = numberedKey(d.unwritten[0]), d.unwritten[1:]
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: r}}
}

func (d *txnDraw) deleteOp() *pb.RequestOp {
	r := &pb.DeleteRangeRequest{Key: numberedKey(d.deletedFrom), RangeEnd: numberedKey(d.deletedTo), PrevKv: d.chance(60)}
	if d.chance(30) {
		r.Key, r.RangeEnd = numberedKey(d.deletedFrom+d.IntN(d.deletedTo-d.deletedFrom)), nil
	}
	return &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: r}}
}

func (d *txnDraw) numberedCompare() *pb.Compare {
	c := d.compare()
	if d.chance(40) { // holds unless one of the last transactions has written a key of the range
		bound := &pb.Compare_ModRevision{ModRevision: d.revision + 1 - d.Int64N(4)}
		c = &pb.Compare{Target: pb.Compare_MOD, Result: pb.Compare_LESS, TargetUnion: bound}
	}
	c.Key, c.RangeEnd = d.numberedSpan()
	return c
}

func (d *txnDraw) txn(depth int) *pb.TxnRequest {
	t := &pb.TxnRequest{}
	for range d.IntN(3) {
		t.Compare = append(t.Compare, d.numberedCompare())
	}
	t.Success, t.Failure = d.branch(depth), d.branch(depth)
	return t
}

func (d *txnDraw) branch(depth int) (ops []*pb.RequestOp) {
	for range 1 + d.IntN(3+2*depth) {
		switch n := d.IntN(100); {
		case n < 45:
			ops = append(ops, rangeOp(d.numberedRange()))
		case n < 72:
			ops = append(ops, d.putOp())
		case n < 87 || depth == 0:
			ops = append(ops, d.deleteOp())
		default:
			ops = append(ops, &pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: d.txn(depth - 1)}})
		}
	}
	return ops
}

// writingTxn creates a revision whichever branch it takes.
func (d *txnDraw) writingTxn() *pb.TxnRequest {
	t := d.txn(2)
	t.Success, t.Failure = append(t.Success, d.putOp()), append(t.Failure, d.putOp())
	return t
}

// puts is a transaction of nothing but puts.
func (d *txnDraw) puts(count int) *pb.TxnRequest {
	t := &pb.TxnRequest{}
	for range count {
		t.Success = append(t.Success, d.putOp())
	}
	return t
}
