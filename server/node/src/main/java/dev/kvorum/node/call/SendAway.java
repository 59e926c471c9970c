package dev.kvorum.node.call;

import dev.kvorum.member.watch.ResumingClient;
import org.jspecify.annotations.Nullable;

/// Which clients a member that cannot serve sends to other members: `--send-clients-away`. Damage ends every stream,
/// whatever this says.
public enum SendAway {
  /// As in etcd.
  NONE,
  /// The clients that are known to resume their watches and lease renewals.
  KNOWN,
  /// The operator knows that every client resumes every stream.
  ALL;

  /// With `true`, a client promises to be [ResumingClient#EXACT]. With `false`, it asks to be treated as unknown.
  public static final String RESUMES_HEADER = "kvorum-resumes";

  /// @return null if the stream must not be ended
  @Nullable ResumingClient clientOf(RpcMethod method, RequestHeaders headers) {
    return switch (this) {
      case NONE -> null;
      case ALL -> ResumingClient.EXACT;
      // No client resumes `Observe`.
      case KNOWN -> (method.isWatch() || method.isRenewal()) && !mayMissTheEnd(headers) ? recognize(headers) : null;
    };
  }

  /// Whether some streams of this client can be ended.
  boolean concerns(RequestHeaders headers) {
    return this == ALL || this == KNOWN && recognize(headers) != null && !mayMissTheEnd(headers);
  }

  /// Go's reverse proxy passes the end of a stream on only when the client sends its next message, so an ended watch
  /// would be silent for good. That proxy adds this header, and cannot be told from others that do.
  private static boolean mayMissTheEnd(RequestHeaders headers) {
    return headers.metadata("x-forwarded-for") != null;
  }

  /// The client's library, if its headers leave no doubt. The agent of a gRPC library alone says nothing: jetcd and
  /// IBM's etcd-java both send that of grpc-java, and only jetcd resumes without losing events.
  ///
  /// HTTP/2 proxies pass these headers on. The JSON gateway has no such headers.
  public static @Nullable ResumingClient recognize(RequestHeaders headers) {
    String promise = headers.metadata(RESUMES_HEADER);
    if (promise != null) {
      return promise.equals("true") ? ResumingClient.EXACT : null;
    }
    String agent = headers.metadata("user-agent");
    String version = headers.metadata("client-api-version");
    if (agent == null) {
      return null;
    }
    if (agent.equals("kvorum")) {
      return ResumingClient.EXACT;
    }
    // Only clientv3 adds the version to the headers of grpc-go. An application can put its name before the agent.
    if (version == null || !agent.contains("grpc-go/")) {
      return null;
    }
    return switch (version) {
      case "3.3", "3.4", "3.5" -> ResumingClient.GO_BEFORE_3_6;
      default -> version.startsWith("3.") ? ResumingClient.GO : null;
    };
  }
}
