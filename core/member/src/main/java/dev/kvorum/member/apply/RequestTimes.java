package dev.kvorum.member.apply;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EncodedFields;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.env.Clock;
import dev.kvorum.env.log.LineLimit;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.KvUse;
import dev.kvorum.state.Proposal;
import dev.kvorum.state.RequestText;
import dev.kvorum.state.Response;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Records the durations of requests in the metrics, and logs slow and failed requests. Any thread.
public final class RequestTimes {
  private static final Logger LOG = LoggerFactory.getLogger(RequestTimes.class);

  private static final ResponseCodec.Responder NOBODY = new ResponseCodec.Responder(0, 0, 0);
  private static final int KVS = RangeResponse.KVS_FIELD_NUMBER;

  private final Clock clock;
  private final long slowNanos;
  private final Meters meters;
  private final LineLimit slowLines = LineLimit.ofSlowRequests();

  public RequestTimes(Clock clock, long slowNanos, Meters meters) {
    this.clock = clock;
    this.slowNanos = slowNanos;
    this.meters = meters;
  }

  public long now() {
    return clock.nanos();
  }

  /// An entry was applied.
  void applied(Proposal proposal, ApplyOutcome outcome, long begunNanos) {
    long took = clock.nanos() - begunNanos;
    EtcdException refusal = outcome.refusal();
    boolean fits = refusal == null || refusal.error() == EtcdError.COMPACTED; // etcd counts COMPACTED as success
    meters.applied(nameOf(proposal.request()), fits, took);
    if (refusal != null && !fits) {
      LOG.atWarn()
          .addKeyValue("took", Duration.ofNanos(took))
          .addKeyValue("request", () -> RequestText.of(proposal.header(), proposal.request()))
          .addKeyValue("response", "")
          .addKeyValue("error", refusal.getMessage())
          .log("failed to apply request");
    }
    if (countAndShouldLog(took)) {
      Response response = outcome.response();
      slow(
          took,
          "",
          RequestText.of(proposal.header(), proposal.request()),
          response == null ? "" : "size:" + ResponseCodec.encode(response, NOBODY).size(),
          refusal);
    }
  }

  /// Records a read that did not go through the log.
  ///
  /// @param answer null when it was refused, or is sent in chunks
  /// @param size of the response
  public void read(
      String type, Request request, @Nullable Encoded answer, int size, @Nullable EtcdException why, long begun) {
    long took = clock.nanos() - begun;
    meters.answered(type, why == null, took);
    if (countAndShouldLog(took)) {
      boolean txn = request instanceof Request.Txn;
      String count = answer == null || txn ? "" : "range_response_count:" + EncodedFields.count(answer, KVS) + " ";
      slow(
          took,
          txn ? "read-only txn " : "read-only range ",
          RequestText.of(request),
          why == null ? count + "size:" + size : "",
          why);
    }
  }

  /// Counts the request if it is slow. @return whether it gets a line in the log
  private boolean countAndShouldLog(long took) {
    if (took <= slowNanos) {
      return false;
    }
    meters.appliedSlowly();
    return slowLines.tryAcquire(clock.nanos());
  }

  private void slow(long took, String prefix, String request, String response, @Nullable EtcdException why) {
    LoggingEventBuilder line =
        LOG.atWarn()
            .addKeyValue("took", Duration.ofNanos(took))
            .addKeyValue("expected-duration", Duration.ofNanos(slowNanos))
            .addKeyValue("prefix", prefix)
            .addKeyValue("request", request)
            .addKeyValue("response", response);
    (why == null ? line : line.addKeyValue("error", why.getMessage())).log("apply request took too long");
  }

  /// A request has used the key store.
  public void used(KvUse use) {
    if (use != KvUse.NONE) {
      meters.used(use);
    }
  }

  /// A proposal will not be applied, as far as its proposer can tell.
  public void failed(EtcdException why) {
    if (why.error() != EtcdError.STOPPED) {
      meters.proposalFailed();
    }
  }

  /// Records a request's total duration, from its arrival.
  public void answered(String type, boolean success, long begunNanos) {
    meters.answered(type, success, clock.nanos() - begunNanos);
  }

  /// A range was read.
  public void ranged(boolean success, long begunNanos) {
    meters.ranged(success, clock.nanos() - begunNanos);
  }

  /// etcd's name of the operation, as its metrics spell it.
  public static String nameOf(Request request) {
    return switch (request) {
      case Request.Put ignored -> "Put";
      case Request.Txn ignored -> "Txn";
      case Request.DeleteRange ignored -> "DeleteRange";
      case Request.Range ignored -> "Range";
      case Request.Compact ignored -> "Compaction";
      case Request.LeaseGrant ignored -> "LeaseGrant";
      case Request.LeaseRevoke ignored -> "LeaseRevoke";
      case Request.LeaseCheckpoint ignored -> "LeaseCheckpoint";
      case Request.Alarm ignored -> "Alarm";
      case Request.ClusterVersionSet ignored -> "ClusterVersionSet";
      case Request.MemberAttributesSet ignored -> "ClusterMemberAttrSet";
      case Request.DowngradeInfoSet ignored -> "DowngradeInfoSet";
      case Request.DowngradeVersionTest ignored -> "DowngradeVersionTest";
      case Request.LegacyV2 ignored -> "LegacyV2";
      case AuthRequest auth -> "Auth" + auth.getClass().getSimpleName();
    };
  }
}
