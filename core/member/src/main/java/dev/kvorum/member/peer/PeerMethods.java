package dev.kvorum.member.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.Reply;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/// The [PeerMethod]s that this member answers. Thread-safe.
public final class PeerMethods {
  /// The text of `UNIMPLEMENTED` if the member is known to be Kvorum.
  public static final String NOT_FORWARDED = "a proxy in front of the member does not forward /kvorum/";

  public static final String STARTING = "this member is starting";
  /// Released versions recognize this text.
  private static final String UNKNOWN_METHOD = "this member does not serve that method now";

  private final Map<String, BiConsumer<byte[], Reply<byte[]>>> handlers = new ConcurrentSkipListMap<>();
  private final String refusal;

  public PeerMethods() {
    this(UNKNOWN_METHOD);
  }

  /// @param refusal the text for a method without a handler
  public PeerMethods(String refusal) {
    this.refusal = refusal;
  }

  /// @param handler called on any thread; must not block
  public <Q extends MessageLite, A extends MessageLite> void answer(
      PeerMethod<Q, A> method, BiConsumer<Q, Reply<A>> handler) {
    handlers.put(
        method.name(),
        (bytes, reply) -> {
          try {
            handler.accept(
                method.requestParser().parseFrom(bytes),
                Reply.of(answer -> reply.complete(answer.toByteArray()), reply::refuse));
          } catch (InvalidProtocolBufferException e) {
            reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "invalid request: " + e.getMessage()));
          }
        });
  }

  public boolean serves(PeerMethod<?, ?> method) {
    return handlers.containsKey(method.name());
  }

  /// The names of all methods, in their order. A member announces them to the [PeerMonitor] of each other member.
  public Set<String> names() {
    return Collections.unmodifiableSet(handlers.keySet());
  }

  /// What a handler answers if the caller must take its method for not served.
  public static EtcdException notServed() {
    return EtcdException.of(GrpcCode.UNAVAILABLE, UNKNOWN_METHOD);
  }

  public static boolean isNotForwarded(EtcdException refusal) {
    return refusal.text().equals(NOT_FORWARDED);
  }

  /// Whether a member runs at the address, and does not serve the method.
  public static boolean isNotServed(EtcdException refusal) {
    return refusal.code() == GrpcCode.UNIMPLEMENTED || List.of(UNKNOWN_METHOD, STARTING).contains(refusal.text());
  }

  /// See [PeerApi#call].
  public void call(String method, byte[] request, Reply<byte[]> reply) {
    BiConsumer<byte[], Reply<byte[]>> handler = handlers.get(method);
    if (handler == null) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, refusal));
    } else {
      handler.accept(request, reply);
    }
  }
}
