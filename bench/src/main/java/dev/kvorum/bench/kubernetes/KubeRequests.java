package dev.kvorum.bench.kubernetes;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;

/// The requests of kube-apiserver 1.34, in the forms that bench/README.md lists.
final class KubeRequests {
  private static final ByteString COMPACT_KEY = ByteString.copyFromUtf8("compact_rev_key");

  private KubeRequests() {}

  /// @param lease 0 for none
  static TxnRequest create(ByteString key, ByteString value, long lease) {
    return ifRevision(key, 0).addSuccess(put(key, value, lease)).build();
  }

  static TxnRequest update(ByteString key, long revision, ByteString value) {
    return ifRevision(key, revision).addSuccess(put(key, value, 0)).addFailure(range(key)).build();
  }

  static TxnRequest delete(ByteString key, long revision) {
    RequestOp.Builder delete =
        RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
    return ifRevision(key, revision).addSuccess(delete).addFailure(range(key)).build();
  }

  /// The API server whose transaction succeeds compacts.
  static TxnRequest announceCompaction(long version, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder().setKey(COMPACT_KEY).setTarget(Compare.CompareTarget.VERSION).setVersion(version))
        .addSuccess(put(COMPACT_KEY, ByteString.copyFromUtf8(Long.toString(revision)), 0))
        .addFailure(range(COMPACT_KEY))
        .build();
  }

  static RangeRequest get(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).setLimit(1).build();
  }

  static RangeRequest page(String prefix, ByteString from, int limit, long revision) {
    return all(prefix).setKey(from).setLimit(limit).setRevision(revision).build();
  }

  static RangeRequest count(String prefix) {
    return all(prefix).setCountOnly(true).build();
  }

  static RangeRequest.Builder all(String prefix) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(end(prefix));
  }

  static WatchCreateRequest.Builder watch(String prefix, long fromRevision) {
    WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setStartRevision(fromRevision);
    create.setKey(ByteString.copyFromUtf8(prefix)).setRangeEnd(end(prefix)).setPrevKv(true).setProgressNotify(true);
    return create;
  }

  static WatchRequest progress() {
    return WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build();
  }

  /// @param prefix ends with a slash
  static ByteString end(String prefix) {
    return ByteString.copyFromUtf8(prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1));
  }

  static RequestOp.Builder put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease));
  }

  private static RequestOp.Builder range(ByteString key) {
    return RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
  }

  private static TxnRequest.Builder ifRevision(ByteString key, long revision) {
    return TxnRequest.newBuilder()
        .addCompare(Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.MOD).setModRevision(revision));
  }
}
