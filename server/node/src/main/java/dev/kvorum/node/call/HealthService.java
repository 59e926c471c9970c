package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// `grpc.health.v1.Health`. The only known service is the empty name. Thread-safe.
final class HealthService {
  static final String NAME = "grpc.health.v1.Health";

  private static final int SERVING = 1;
  private static final int NOT_SERVING = 2;
  private static final int SERVICE_UNKNOWN = 3;

  private final Set<StreamReply<Encoded>> watchers = new HashSet<>();
  private volatile int status = SERVING;

  /// Tells the watchers of a change.
  synchronized void set(boolean isServing) {
    int next = isServing ? SERVING : NOT_SERVING;
    if (next != status) {
      status = next;
      List.copyOf(watchers).forEach(watcher -> watcher.next(Encoded.wrap(encode(next))));
    }
  }

  /// Returns the service name, which is field 1 of a `HealthCheckRequest`.
  static String parse(byte[] request) throws IOException {
    ProtoReader fields = new ProtoReader(request);
    String service = "";
    for (int field = fields.next(); field != 0; field = fields.next()) {
      if (field == 1 && fields.is(ProtoReader.LENGTH_DELIMITED)) {
        service = fields.text();
      } else {
        fields.skip();
      }
    }
    return service;
  }

  void check(String service, Caller caller, Reply<Encoded> reply) {
    if (service.isEmpty()) {
      reply.complete(Encoded.wrap(encode(status)));
    } else {
      reply.refuse(EtcdException.of(GrpcCode.NOT_FOUND, "unknown service"));
    }
  }

  /// Field 1 of the response maps each service name to its status.
  void list(String ignored, Caller caller, Reply<Encoded> reply) {
    ProtoWriter response = new ProtoWriter(16);
    int entry = response.open(1);
    response.bytesAlways(1, new byte[0], 0, 0);
    response.bytes(2, encode(status));
    response.close(entry);
    reply.complete(response.finish());
  }

  /// Sends the status, and each change of it. The stream ends with the server.
  synchronized void watch(String service, Caller caller, StreamReply<Encoded> reply) {
    if (service.isEmpty()) {
      watchers.add(reply);
      reply.onReady(() -> forgetIfCancelled(reply));
    }
    reply.next(Encoded.wrap(encode(service.isEmpty() ? status : SERVICE_UNKNOWN)));
  }

  private synchronized void forgetIfCancelled(StreamReply<Encoded> watcher) {
    if (watcher.isCancelled()) {
      watchers.remove(watcher);
    }
  }

  private static byte[] encode(int status) {
    ProtoWriter response = new ProtoWriter(2);
    response.number(1, status);
    return response.toByteArray();
  }
}
