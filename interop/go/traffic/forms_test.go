package traffic

import (
	"fmt"
	"path"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

// request is what the recording keeps of one request.
type request struct {
	form   string // the method and the options, without keys, values and revisions
	key    []byte
	value  []byte
	detail string // the limit of a range, or the TTL of a lease
}

func describe(method string, message []byte) request {
	name := path.Base(method)
	switch name {
	case "Range":
		return describeRange(decode(message, &pb.RangeRequest{}))
	case "Txn":
		return describeTxn(decode(message, &pb.TxnRequest{}))
	case "Watch":
		return describeWatch(decode(message, &pb.WatchRequest{}))
	case "Compact":
		return request{form: name + option(decode(message, &pb.CompactionRequest{}).Physical, "physical")}
	case "LeaseGrant":
		return request{form: name, detail: fmt.Sprint("TTL ", decode(message, &pb.LeaseGrantRequest{}).TTL)}
	}
	return request{form: name}
}

func decode[M proto.Message](message []byte, into M) M {
	if err := proto.Unmarshal(message, into); err != nil {
		panic(err)
	}
	return into
}

func option(isSet bool, name string) string {
	if isSet {
		return " " + name
	}
	return ""
}

func describeRange(r *pb.RangeRequest) request {
	form := "Range" + option(len(r.RangeEnd) == 0, "key") + option(len(r.RangeEnd) > 0, "prefix") +
		option(r.Limit > 0, "limit") + option(r.Revision > 0, "revision") + option(r.CountOnly, "count_only") +
		option(r.KeysOnly, "keys_only") + option(r.Serializable, "serializable") + option(r.SortOrder != 0, "sorted")
	return request{form: form, key: r.Key, detail: fmt.Sprint("limit ", r.Limit)}
}

func describeTxn(txn *pb.TxnRequest) request {
	r := request{form: "Txn"}
	for _, compare := range txn.Compare {
		r.form += " if " + strings.ToLower(compare.Target.String()) +
			option(compare.Target == pb.Compare_MOD && compare.GetModRevision() == 0, "0")
		r.key = compare.Key
	}
	for _, op := range txn.Success {
		r.form += " then" + describeOp(op)
		r.value = op.GetRequestPut().GetValue()
	}
	for _, op := range txn.Failure {
		r.form += " else" + describeOp(op)
	}
	return r
}

func describeOp(op *pb.RequestOp) string {
	put, deletion := op.GetRequestPut(), op.GetRequestDeleteRange()
	return option(put != nil, "put") + option(put.GetLease() != 0, "lease") + option(deletion != nil, "delete") +
		option(put.GetPrevKv() || deletion.GetPrevKv(), "prev_kv") +
		option(op.GetRequestRange() != nil, "range") + option(op.GetRequestTxn() != nil, "txn")
}

func describeWatch(watch *pb.WatchRequest) request {
	create := watch.GetCreateRequest()
	if create == nil {
		return request{form: "Watch" + option(watch.GetProgressRequest() != nil, "progress") +
			option(watch.GetCancelRequest() != nil, "cancel")}
	}
	form := "Watch" + option(len(create.RangeEnd) == 0, "key") + option(len(create.RangeEnd) > 0, "prefix") +
		option(create.StartRevision > 0, "revision") + option(create.PrevKv, "prev_kv") +
		option(create.ProgressNotify, "progress_notify") + option(create.Fragment, "fragment")
	return request{form: form, key: create.Key}
}
