package dev.kvorum.daemon.warmup;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.Compare.CompareResult;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;

/// An encoded request of the [Workload], of a kind that Kubernetes and other clients send often.
///
/// @param path the HTTP/2 path of its method
record Request(String path, byte[] message) {
  private static final String PREFIX = "/registry/pods/default/";
  private static final long LEASE = 1;

  private static Request of(String method, MessageLite.Builder message) {
    return new Request("/etcdserverpb." + method, message.build().toByteArray());
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(PREFIX + name);
  }

  private static PutRequest.Builder putOf(String name, int valueBytes) {
    return PutRequest.newBuilder().setKey(key(name)).setValue(ByteString.copyFrom(new byte[valueBytes]));
  }

  static Request put(String name, int valueBytes) {
    return of("KV/Put", putOf(name, valueBytes));
  }

  static Request putWithLease(String name, int valueBytes) {
    return of("KV/Put", putOf(name, valueBytes).setLease(LEASE).setPrevKv(true));
  }

  static Request get(String name, boolean serializable) {
    return of("KV/Range", RangeRequest.newBuilder().setKey(key(name)).setSerializable(serializable));
  }

  static Request list(int limit) {
    return of("KV/Range", RangeRequest.newBuilder().setKey(key("")).setRangeEnd(key("~")).setLimit(limit));
  }

  static Request delete(String name) {
    return of("KV/DeleteRange", DeleteRangeRequest.newBuilder().setKey(key(name)));
  }

  static Request count() {
    return of("KV/Range", RangeRequest.newBuilder().setKey(key("")).setRangeEnd(key("~")).setCountOnly(true));
  }

  /// Puts the key if it does not exist.
  static Request create(String name, int valueBytes) {
    return compareOrGet(name, CompareResult.EQUAL, RequestOp.newBuilder().setRequestPut(putOf(name, valueBytes)));
  }

  /// Puts the key if it exists.
  static Request update(String name, int valueBytes) {
    return compareOrGet(name, CompareResult.GREATER, RequestOp.newBuilder().setRequestPut(putOf(name, valueBytes)));
  }

  static Request deleteIfPresent(String name) {
    DeleteRangeRequest.Builder delete = DeleteRangeRequest.newBuilder().setKey(key(name));
    return compareOrGet(name, CompareResult.GREATER, RequestOp.newBuilder().setRequestDeleteRange(delete));
  }

  /// The form of all writes of Kubernetes. It compares the key's revision with 0.
  private static Request compareOrGet(String name, CompareResult result, RequestOp.Builder write) {
    Compare.Builder compare =
        Compare.newBuilder().setKey(key(name)).setTarget(Compare.CompareTarget.MOD).setResult(result).setModRevision(0);
    return of(
        "KV/Txn",
        TxnRequest.newBuilder()
            .addCompare(compare)
            .addSuccess(write)
            .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key(name)))));
  }

  static Request compact(long revision) {
    return of("KV/Compact", CompactionRequest.newBuilder().setRevision(revision));
  }

  /// Watches the keys whose names start with `first`.
  static Request watch(char first) {
    return of(
        "Watch/Watch",
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(key(String.valueOf(first)))
                    .setRangeEnd(key(first + "~"))
                    .setPrevKv(true)));
  }

  static Request progress() {
    return of("Watch/Watch", WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
  }

  static Request grantLease(long seconds) {
    return of("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(seconds));
  }

  static Request renewLease() {
    return of("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(LEASE));
  }
}
