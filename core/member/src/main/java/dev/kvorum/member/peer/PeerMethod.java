package dev.kvorum.member.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.Reply;

/// A call between members that only Kvorum has. A request may have 64 KiB, and an answer 1 MiB.
///
/// @param name the last part of the HTTP path
public record PeerMethod<Q extends MessageLite, A extends MessageLite>(
    String name, Parser<Q> requestParser, Parser<A> answerParser) {

  public PeerQuestion<A> question(Q request) {
    return (peer, reply) -> peer.call(name, request.toByteArray(), parsing(reply));
  }

  private Reply<byte[]> parsing(Reply<A> reply) {
    return Reply.of(bytes -> parse(bytes, reply), reply::refuse);
  }

  private void parse(byte[] bytes, Reply<A> reply) {
    A answer;
    try {
      answer = answerParser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "invalid answer: " + e.getMessage()));
      return;
    }
    reply.complete(answer);
  }
}
