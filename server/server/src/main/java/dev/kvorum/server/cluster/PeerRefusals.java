package dev.kvorum.server.cluster;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.cluster.ReadReplicas;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.peer.PeerAnswer;
import java.util.List;
import java.util.function.Function;

/// Maps the errors of one peer request to etcd's HTTP statuses and texts, and back.
///
/// @param known the first match counts
/// @param unknown the response for any other error
/// @param prefix of the error message for an unknown response
record PeerRefusals(List<Known> known, Function<EtcdException, HttpAnswer> unknown, String prefix) {
  private static final EtcdError BEHIND = EtcdError.TIMEOUT_WAIT_APPLIED_INDEX;
  private static final String BEHIND_TEXT = "waiting for node to catch up its applied index has timed out";
  private static final String NOT_PRIMARY = "not a primary lessor";

  static final PeerRefusals RENEWAL =
      new PeerRefusals(
          List.of(
              new Known(EtcdError.LEASE_NOT_FOUND, 404, "lease not found"),
              new Known(BEHIND, 408, BEHIND_TEXT),
              new Known(EtcdError.NOT_LEADER, 400, NOT_PRIMARY),
              new Known(EtcdError.NO_LEADER, 400, NOT_PRIMARY)),
          why -> HttpAnswer.error(400, why.text()),
          "lease: ");

  static final PeerRefusals TIME_TO_LIVE =
      new PeerRefusals(
          List.of(
              new Known(EtcdError.LEASE_NOT_FOUND, 404, "lease not found"),
              new Known(BEHIND, 408, BEHIND_TEXT),
              new Known(EtcdError.NOT_LEADER, 500, NOT_PRIMARY),
              new Known(EtcdError.NO_LEADER, 500, NOT_PRIMARY)),
          why -> HttpAnswer.error(500, why.text()),
          "lease: ");

  static final PeerRefusals PROMOTION =
      new PeerRefusals(
          List.of(
              new Known(EtcdError.MEMBER_NOT_FOUND, 404, "membership: ID not found"),
              new Known(ReadReplicas.NOT_PROMOTED, 412, ReadReplicas.NOT_PROMOTED.text()),
              new Known(EtcdError.MEMBER_NOT_LEARNER, 412, "membership: can only promote a learner member"),
              new Known(
                  EtcdError.LEARNER_NOT_READY,
                  412,
                  "etcdserver: can only promote a learner member which is in sync with leader")),
          why -> HttpAnswer.of(500, "application/json", "{\"message\":\"Internal Server Error\"}"),
          "member promote: ");

  static final PeerRefusals HASH =
      new PeerRefusals(
          List.of(
              new Known(EtcdError.COMPACTED, 400, "mvcc: required revision has been compacted"),
              new Known(EtcdError.FUTURE_REV, 400, "mvcc: required revision is a future revision"),
              new Known(EtcdError.CLUSTER_ID_MISMATCH, 412, "cluster ID mismatch")),
          why -> HttpAnswer.error(400, why.text()),
          "");

  static final PeerRefusals DOWNGRADE =
      new PeerRefusals(List.of(), why -> HttpAnswer.error(500, "failed linearized read: " + why.text()), "");

  /// For questions that are never refused.
  static final PeerRefusals NONE = new PeerRefusals(List.of(), why -> HttpAnswer.error(500, why.text()), "");

  record Known(EtcdException refusal, int status, String text) {
    Known(EtcdError error, int status, String text) {
      this(EtcdException.of(error), status, text);
    }

    boolean fits(PeerAnswer answer) {
      return answer.status() == status && answer.text().contains(text);
    }
  }

  HttpAnswer answer(EtcdException why) {
    return known.stream()
        .filter(one -> one.refusal().text().equals(why.text()))
        .findFirst()
        .map(one -> HttpAnswer.error(one.status(), one.text()))
        .orElseGet(() -> unknown.apply(why));
  }

  /// The error for a response whose status is not 200.
  EtcdException of(PeerAnswer answer) {
    return known.stream()
        .filter(one -> one.fits(answer))
        .findFirst()
        .map(Known::refusal)
        .orElseGet(() -> EtcdException.of(GrpcCode.UNKNOWN, prefix + "unknown error(" + answer.text() + ")"));
  }
}
