package dev.kvorum.member.peer;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MembershipView;

/// A member's connections to its peers. `server` implements them over HTTP, and the simulator over a simulated network.
///
/// Messages may be lost, duplicated, reordered or delayed, which Raft tolerates. Only a `Message.Propose` must not be
/// duplicated, because it would be applied twice. All methods are called on the member's loops and return at once.
public interface PeerLinks {
  /// [#activeSinceNanos] of a member that cannot be reached now.
  long INACTIVE = Long.MAX_VALUE;

  /// Starts to deliver incoming traffic to `local`. Call it once, before all other methods.
  void start(PeerService local);

  /// Sets the current members, including this one. Links are opened, closed and redirected to match. A removed member
  /// learns of its removal only when it calls.
  void members(MembershipView view);

  /// Sends to `message.to()`, in order as far as the network keeps it. Where the link is down or full the message is
  /// dropped and [PeerService#unreachable] called.
  void send(Message message);

  /// Like [#send], but the message may wait for [#flush], so that several messages share one write.
  default void enqueue(Message message) {
    send(message);
  }

  /// Sends the messages that [#enqueue] has held back.
  default void flush() {}

  /// Sends a note of the [PeerMonitor] with the Raft messages, to [PeerService#told]. It is dropped without a report
  /// where the link is down or full. etcd and older versions of Kvorum ignore it.
  void tell(long member, Bytes note);

  /// Sends a snapshot with the whole database, and closes `database`. The result is reported to
  /// [PeerService#snapshotSent]. A transfer into a silent connection may never be reported: the caller cancels it.
  SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database);

  /// Since when, on the member's clock, `member` has been within reach without a break, or [#INACTIVE].
  long activeSinceNanos(long member);

  /// Whether `member` has failed the latest periodic request. Its Raft streams may still work, because a proxy, a
  /// firewall or an expired certificate can stop new requests and leave old connections open.
  default boolean hasFailedProbe(long member) {
    return false;
  }

  /// Sends a request to another member. `reply` is completed exactly once, on any thread: with the member's response or
  /// error, or with `UNAVAILABLE` after `timeoutNanos`.
  <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply);

  /// Ends all links. Nothing reaches [PeerService] afterwards.
  void stop();
}
