package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.call.StreamReply;
import java.io.IOException;

/// `grpc.health.v1.Health`. The only known service is the empty name, and it is always serving.
final class HealthService {
  static final String NAME = "grpc.health.v1.Health";

  private static final int SERVING = 1;
  private static final int SERVICE_UNKNOWN = 3;

  private HealthService() {}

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

  static void check(String service, Caller caller, Reply<Encoded> reply) {
    if (service.isEmpty()) {
      reply.complete(Encoded.wrap(status(SERVING)));
    } else {
      reply.refuse(EtcdException.of(GrpcCode.NOT_FOUND, "unknown service"));
    }
  }

  /// Field 1 of the response maps each service name to its status.
  static void list(String ignored, Caller caller, Reply<Encoded> reply) {
    ProtoWriter response = new ProtoWriter(16);
    int entry = response.open(1);
    response.bytesAlways(1, new byte[0], 0, 0);
    response.bytes(2, status(SERVING));
    response.close(entry);
    reply.complete(response.finish());
  }

  /// Sends the status once, because it never changes. The stream ends with the server.
  static void watch(String service, Caller caller, StreamReply<Encoded> reply) {
    reply.next(Encoded.wrap(status(service.isEmpty() ? SERVING : SERVICE_UNKNOWN)));
  }

  private static byte[] status(int status) {
    ProtoWriter response = new ProtoWriter(2);
    response.number(1, status);
    return response.toByteArray();
  }
}
