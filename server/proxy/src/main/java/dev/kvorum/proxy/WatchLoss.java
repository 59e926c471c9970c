package dev.kvorum.proxy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.member.host.Outage;
import io.grpc.Status;
import java.util.Objects;
import java.util.stream.Stream;

/// The end of a watch stream to a member. It decides whether the proxy resumes the watches, or the clients hear of it.
///
/// @param hasAnswered whether the member had sent a response on the stream
record WatchLoss(Status status, boolean isShared, boolean requiresLeader, boolean hasAnswered) {
  /// @param isConfirmed whether the client knows that its watch was created
  boolean resumes(boolean isConfirmed) {
    String text = Objects.requireNonNullElse(status.getDescription(), "");
    if (text.equals(Outage.DAMAGED.refusal().text()) || text.equals(EtcdError.NO_LEADER.message())) {
      return false;
    }
    if (Stream.of(Outage.values()).anyMatch(outage -> outage.refusal().text().equals(text))) {
      return true;
    }
    if (text.endsWith("no memory for another watcher")) {
      return isConfirmed;
    }
    return switch (status.getCode()) {
      // A client that requires a leader wants to know when no member can be reached.
      case OK, UNAVAILABLE -> hasAnswered || !requiresLeader;
      // After a response that is too large, only the clients that want it meet it again, on their own streams.
      case RESOURCE_EXHAUSTED -> text.equals(EtcdError.TOO_MANY_REQUESTS.message()) || (isShared && hasAnswered);
      default -> false;
    };
  }

  Status forClient() {
    return status.isOk() ? Status.UNAVAILABLE.withDescription("the member has gone") : status;
  }
}
