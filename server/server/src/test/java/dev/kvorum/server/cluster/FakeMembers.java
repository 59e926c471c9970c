package dev.kvorum.server.cluster;

import com.sun.net.httpserver.HttpServer;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// One peer port that says what a running cluster would say.
final class FakeMembers implements AutoCloseable {
  private final HttpServer server;

  FakeMembers() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  FakeMembers members(String clusterId, ClusterMember... members) {
    return answers("/members", clusterId, MemberJson.encodeAll(List.of(members)) + "\n");
  }

  FakeMembers version(String server, String cluster) {
    return answers("/version", "", "{\"etcdserver\":\"" + server + "\",\"etcdcluster\":\"" + cluster + "\"}");
  }

  FakeMembers downgrading(boolean downgrading) {
    return answers("/downgrade/enabled", "", Boolean.toString(downgrading));
  }

  private FakeMembers answers(String path, String clusterId, String text) {
    server.createContext(
        path,
        exchange -> {
          byte[] body = text.getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().set("X-Etcd-Cluster-Id", clusterId);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    return this;
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
