package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import dev.kvorum.interop.ProxyProcess;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The process of a [Route]. It keeps its default buffers and windows, but has no timeout for a quiet stream.
final class Proxy extends ProxyProcess {
  private final Setting setting;
  private final Path directory;

  /// @param directory for its configuration and its log
  Proxy(Setting setting, Path directory) {
    super(word(setting.route()), directory);
    this.setting = setting;
    this.directory = directory;
  }

  String url() {
    return "http://" + address();
  }

  /// Returns when it listens.
  ///
  /// @param tools what `interop/build-etcd` has built
  void start(List<Node> members, Path tools) {
    Node member = members.get(setting.member());
    List<String> command =
        switch (setting.route()) {
          case HAPROXY -> haproxy("server own " + addressOf(member));
          case BALANCER -> balancer(member, members);
          case NGINX -> nginx(member);
          case GO_PROXY -> List.of(tools + "/twin", "proxy", address(), addressOf(member));
          case GRPC_PROXY -> grpcProxy(member);
          case DIRECT -> throw new IllegalStateException("a direct route has no proxy");
        };
    long limit = (long) setting.memoryMebibytes() << 20;
    listen(command, setting.route() == Route.GRPC_PROXY && limit > 0 ? Conditions.memoryVariables(limit) : Map.of());
  }

  private List<String> grpcProxy(Node member) {
    return List.of(
        member.program().executable().toString(),
        "grpc-proxy",
        "start",
        "--listen-addr=" + address(),
        "--advertise-client-url=" + address(),
        "--endpoints=" + addressOf(member),
        "--data-dir=" + directory.resolve("proxy"));
  }

  private List<String> balancer(Node member, List<Node> members) {
    List<String> lines = new ArrayList<>(List.of("option redispatch", "option httpchk"));
    lines.addAll(List.of("http-check connect proto h1", "http-check send meth GET uri /readyz"));
    lines.add("default-server check inter 500ms fall 2 rise 1");
    for (Node node : members) {
      lines.add("server " + node.name() + " " + addressOf(node) + (node.equals(member) ? "" : " backup"));
    }
    return haproxy(String.join("\n", lines));
  }

  private List<String> haproxy(String lines) {
    String config =
        """
        global
        maxconn 8000
        listen etcd
        mode http
        bind %s proto h2
        default-server proto h2
        timeout connect 5s
        timeout client 1h
        timeout server 1h
        %s
        """
            .formatted(address(), lines);
    return List.of(program("haproxy"), "-db", "-f", write("haproxy.cfg", config));
  }

  private List<String> nginx(Node member) {
    String config =
        """
        daemon off; master_process off; pid nginx.pid; error_log stderr; events { worker_connections 8000; }
        http {
          access_log off; client_max_body_size 0; keepalive_requests 1000000;
          client_body_timeout 1h; grpc_read_timeout 1h; grpc_send_timeout 1h;
          client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
          upstream member { server %s; keepalive 128; }
          server { listen %s http2; location / { grpc_pass grpc://member; } }
        }
        """
            .formatted(addressOf(member), address());
    return List.of(program("nginx"), "-e", "stderr", "-p", directory.toString(), "-c", write("nginx.conf", config));
  }

  private String write(String name, String config) {
    try {
      return Files.writeString(directory.resolve(name), config).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String addressOf(Node member) {
    return member.clientUrl().substring("http://".length());
  }
}
