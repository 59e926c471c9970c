package dev.kvorum.member.request;

import dev.kvorum.api.EtcdException;

/// Where the answers of a server stream go. [#next] any number of times from one thread at a time, then one of the
/// other two. The producer sends only while [#isReady], and is called back by `onReady` when that turns true again.
public interface StreamReply<T> {
  void next(T answer);

  /// False while the peer reads slower than we send, and for ever once it is gone.
  boolean isReady();

  /// True once the peer has gone; nothing more will be delivered.
  boolean isCancelled();

  /// True while the peer has read nothing for a long time. The producer should then hold nothing that others need.
  default boolean isStalled() {
    return false;
  }

  /// Sets what to call, on the connection's loop, whenever the stream turns ready, stays stalled, or is cancelled.
  void onReady(Runnable callback);

  void complete();

  void refuse(EtcdException why);

  /// Precedes the first answer of a method, and says who the caller is.
  default void admitted(Login login) {}
}
