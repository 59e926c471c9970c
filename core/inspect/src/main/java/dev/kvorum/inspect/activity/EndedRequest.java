package dev.kvorum.inspect.activity;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.LeaderRequest;
import dev.kvorum.api.v3electionpb.ProclaimRequest;
import dev.kvorum.api.v3electionpb.ResignRequest;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.api.v3lockpb.UnlockRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.call.Caller;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;

/// A request that has been answered, refused or cancelled.
///
/// Each method tests for the requests on keys first, so that a member's first put does not load the other classes.
///
/// @param method `package.Service/Method`
/// @param error empty for a success
public record EndedRequest(
    String method, Object request, Caller caller, int receivedBytes, long sentBytes, String error, long endNanos) {
  private static final int KEY_BYTES_MAX = 256;

  /// Whether the duration says something about the member. These requests last as long as clients want.
  boolean isTimed() {
    return request instanceof Request
        || !(request instanceof LockRequest
            || request instanceof CampaignRequest
            || request instanceof LeaderRequest
            || request instanceof SnapshotRequest);
  }

  public long nanos() {
    return endNanos - caller.trace().startNanos();
  }

  boolean isWrite() {
    if (request instanceof Request.Op) {
      return request instanceof Request.Txn txn ? !txn.readOnly() : !(request instanceof Request.Range);
    }
    return request instanceof CompactionRequest
        || request instanceof LeaseGrantRequest
        || request instanceof LeaseRevokeRequest
        || request instanceof AuthRequest.Change
        || (!lockName().isEmpty() && !(request instanceof LeaderRequest));
  }

  /// The start of the request's first key. Empty if it has none.
  public ByteString key() {
    ByteString key = request instanceof Request.Op op ? wrap(firstKey(op)) : lockName();
    return key.size() <= KEY_BYTES_MAX ? key : ByteString.copyFrom(key.substring(0, KEY_BYTES_MAX).toByteArray());
  }

  private static Bytes firstKey(Request.Op op) {
    return switch (op) {
      case Request.Put put -> put.key();
      case Request.Range range -> range.key();
      case Request.DeleteRange delete -> delete.key();
      case Request.Txn txn when !txn.success().isEmpty() -> firstKey(txn.success().getFirst());
      case Request.Txn txn when !txn.compares().isEmpty() -> txn.compares().getFirst().key();
      default -> Bytes.EMPTY;
    };
  }

  private ByteString lockName() {
    return switch (request) {
      case LockRequest lock -> lock.getName();
      case UnlockRequest unlock -> unlock.getKey();
      case CampaignRequest campaign -> campaign.getName();
      case ProclaimRequest proclaim -> proclaim.getLeader().getName();
      case ResignRequest resign -> resign.getLeader().getName();
      case LeaderRequest leader -> leader.getName();
      default -> ByteString.EMPTY;
    };
  }

  private static ByteString wrap(Bytes key) {
    return UnsafeByteOperations.unsafeWrap(key.array());
  }
}
