package dev.kvorum.member.consensus;

import dev.kvorum.raft.Message;
import org.jspecify.annotations.Nullable;

/// Finds the acknowledgements that a follower need not send. Owned by the raft loop.
///
/// A leader announces each new commit index with an append that has no entries. Raft answers that append with the same
/// acknowledgement as the one before, which tells the leader nothing. Omitting it is safe, because Raft tolerates the
/// loss of any message. If the first acknowledgement was lost, the leader asks again after the next heartbeat. That
/// append changes no commit index, so it is answered.
final class RepeatedAcks {
  private Message.@Nullable AppendResponse last;

  /// @param response about to be sent, unless it is needless
  /// @param append the storage work that `response` has waited for
  boolean isNeedless(Message response, Message.StorageAppend append) {
    if (!(response instanceof Message.AppendResponse ack)) {
      return false;
    }
    Message.AppendResponse before = last;
    last = ack;
    return before != null
        && !append.hardState().isEmpty()
        && !ack.reject()
        && !before.reject()
        && ack.term() == before.term()
        && ack.to() == before.to()
        && ack.index() == before.index();
  }
}
