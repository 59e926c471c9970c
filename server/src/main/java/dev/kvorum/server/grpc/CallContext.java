package dev.kvorum.server.grpc;

import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.MemoryBudget;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What a call's metadata and connection tell of its caller.
public final class CallContext {
  private static final Metadata.Key<String> TOKEN = key("token");
  private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
  private static final Metadata.Key<String> HAS_LEADER = key("hasleader");
  private static final Metadata.Key<String> CLIENT_API_VERSION = key("client-api-version");
  private static final List<Metadata.Key<String>> ALL =
      List.of(TOKEN, AUTHORIZATION, HAS_LEADER, CLIENT_API_VERSION, key("traceparent"), key("tracestate"));

  private CallContext() {}

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /// Called when the call starts, on its connection's event loop.
  static Caller caller(ServerCall<?, ?> call, Metadata headers) {
    EventExecutor loop = ThreadExecutorMap.currentExecutor();
    SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    CallAccount account = CallAccount.current();
    return new Caller(
        token(headers),
        Connection.certificateName(call),
        remote == null ? "" : remote.toString(),
        loop == null ? Runnable::run : loop,
        account == null ? MemoryBudget.Account.FREE : account);
  }

  /// The metadata that matters here, of a call that came without any.
  ///
  /// @param given what the client says under a name
  static Metadata metadata(Function<String, @Nullable String> given) {
    Metadata metadata = new Metadata();
    for (Metadata.Key<String> key : ALL) {
      String value = given.apply(key.name());
      if (value != null) {
        metadata.put(key, value);
      }
    }
    return metadata;
  }

  public static @Nullable String token(Metadata headers) {
    String token = headers.get(TOKEN);
    return token == null ? headers.get(AUTHORIZATION) : token;
  }

  public static boolean requiresLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  /// The client library's version, `unknown` when it does not say.
  public static String clientApiVersion(Metadata headers) {
    String version = headers.get(CLIENT_API_VERSION);
    return version == null ? "unknown" : version;
  }
}
