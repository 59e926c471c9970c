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
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import org.jspecify.annotations.Nullable;

/// A request that has been answered, refused or cancelled.
///
/// Each method tests for the requests on keys first, so that a member's first put does not load the other classes.
///
/// @param method `package.Service/Method`
/// @param error empty for a success
public record EndedRequest(
    String method, Object request, Caller caller, int receivedBytes, long sentBytes, String error, long endNanos) {
  /// In place of a request that was refused before it could be parsed.
  public static final Object UNPARSED = new Object();

  private static final int KEY_BYTES_MAX = 256;

  /// Whether the duration says something about the member. These requests last as long as clients want.
  boolean isTimed() {
    return request instanceof Request
        || !(request == UNPARSED
            || request instanceof LockRequest
            || request instanceof CampaignRequest
            || request instanceof LeaderRequest
            || request instanceof SnapshotRequest);
  }

  public long nanos() {
    return endNanos - caller.trace().startNanos();
  }

  /// Whether it has spent most of its time waiting for its turn. A flood makes such requests by the thousand.
  public boolean isMostlyDelayed() {
    return isMostlyDelayed(nanos(), caller.trace().delayNanos());
  }

  static boolean isMostlyDelayed(long nanos, long delayNanos) {
    return delayNanos > nanos / 2;
  }

  RequestSample.@Nullable Delay delay() {
    RequestTrace trace = caller.trace();
    Resource resource = trace.limitedBy();
    if (resource == null) {
      return null;
    }
    // The caller is from before authentication, and memory is shared before it, too.
    String client = resource == Resource.MEMORY || trace.user().isEmpty() ? caller.client().name() : trace.user();
    return new RequestSample.Delay(resource, client, trace.delayNanos(), trace.isOverShare());
  }

  boolean isWrite() {
    if (request instanceof Request.Op) {
      return request instanceof Request.Txn txn ? !txn.readOnly() : !(request instanceof Request.Range);
    }
    if (request == UNPARSED) {
      return method.endsWith("/Put") || method.endsWith("/Txn") || method.endsWith("/DeleteRange");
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
