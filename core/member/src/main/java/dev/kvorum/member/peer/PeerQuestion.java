package dev.kvorum.member.peer;

import dev.kvorum.member.request.Reply;

/// One call of a [PeerApi] method with its arguments: `(peer, reply) -> peer.renewLease(caller, id, reply)`.
///
/// @param <A> the answer
@FunctionalInterface
public interface PeerQuestion<A> {
  void ask(PeerApi peer, Reply<A> reply);
}
