package dev.kvorum.bench;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Maintenance calls to one member. Each call may take hours.
record Maintenance(ServerProcess member) {
  static final String COMPACT = "/etcdserverpb.KV/Compact";
  static final String STATUS = "/etcdserverpb.Maintenance/Status";

  /// Compacts at the current revision, and returns when this member has finished.
  void compact() throws IOException {
    compact(revision());
  }

  void compact(long revision) throws IOException {
    call(COMPACT, CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  void defragment() throws IOException {
    call("/etcdserverpb.Maintenance/Defragment", DefragmentRequest.getDefaultInstance());
  }

  /// The hash of the history up to this revision.
  int hash(long revision) throws IOException {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    return HashKVResponse.parseFrom(call("/etcdserverpb.Maintenance/HashKV", request)).getHash();
  }

  long revision() throws IOException {
    return Cluster.status(member).getHeader().getRevision();
  }

  /// Each election raises it.
  long term() throws IOException {
    return Cluster.status(member).getRaftTerm();
  }

  byte[] call(String path, MessageLite request) throws IOException {
    long nanosMax = TimeUnit.SECONDS.toNanos(LargeStore.WORK_SECONDS_MAX);
    try (LoadLoop loop = new LoadLoop(member.endpoint())) {
      return loop.call(loop.connect(), path, request.toByteArray(), nanosMax);
    }
  }
}
