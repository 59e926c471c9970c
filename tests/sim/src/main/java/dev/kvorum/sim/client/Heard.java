package dev.kvorum.sim.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;

/// The outcome of a request.
sealed interface Heard {
  record Answered(byte[] bytes) implements Heard {}

  record Refused(EtcdException why) implements Heard {}

  /// It never reached a member.
  record NotAsked() implements Heard {}

  /// No response arrived in time.
  record Nothing() implements Heard {}

  /// By the text, because the members send it under two codes.
  default boolean isTooManyRequests() {
    return this instanceof Refused refused && refused.why().text().equals(EtcdError.TOO_MANY_REQUESTS.message());
  }

  default boolean isOverPrefixQuota() {
    return this instanceof Refused refused && refused.why().text().startsWith("etcdserver: quota exceeded: prefix");
  }

  Heard NOT_ASKED = new NotAsked();
  Heard NOTHING = new Nothing();
}
