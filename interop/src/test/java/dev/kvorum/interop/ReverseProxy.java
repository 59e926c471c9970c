package dev.kvorum.interop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// An HTTP/2 proxy on a loopback port, before one server. Its limits are small, so that a short test reaches them.
final class ReverseProxy extends ProxyProcess {
  /// After this many calls, nginx and nghttpx end a connection with GOAWAY.
  static final int CALLS_PER_CONNECTION = 10;

  private static final int STREAMS_MAX = 8;

  enum Kind {
    NGINX,
    HAPROXY,
    NGHTTPX
  }

  ReverseProxy(Kind kind, Path directory, int serverPort) throws IOException {
    super(kind.name(), directory);
    List<String> command =
        switch (kind) {
          case NGINX -> nginx(directory, serverPort);
          case HAPROXY -> haproxy(directory, serverPort);
          case NGHTTPX -> nghttpx(serverPort);
        };
    listen(command, Map.of());
  }

  private List<String> nginx(Path directory, int serverPort) throws IOException {
    String config =
        """
        daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
        http {
          access_log off; client_max_body_size 0; keepalive_requests %d; http2_max_concurrent_streams %d;
          client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
          server { listen %s http2; location / { grpc_pass grpc://127.0.0.1:%d; } }
        }
        """
            .formatted(CALLS_PER_CONNECTION, STREAMS_MAX, address(), serverPort);
    Path file = Files.writeString(directory.resolve("nginx.conf"), config);
    return List.of(program("nginx"), "-e", "stderr", "-p", directory.toString(), "-c", file.toString());
  }

  private List<String> haproxy(Path directory, int serverPort) throws IOException {
    String config =
        """
        global
          maxconn 100
          tune.h2.max-concurrent-streams %d
        listen etcd
          mode http
          timeout connect 60s
          timeout client 60s
          timeout server 60s
          bind %s proto h2
          server member 127.0.0.1:%d proto h2
        """
            .formatted(STREAMS_MAX, address(), serverPort);
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
    return List.of(program("haproxy"), "-db", "-f", file.toString());
  }

  private List<String> nghttpx(int serverPort) {
    return List.of(
        program("nghttpx"),
        "--conf=/dev/null",
        "--single-process",
        "--no-ocsp",
        "--frontend=127.0.0.1," + port + ";no-tls",
        "--backend=127.0.0.1," + serverPort + ";;proto=h2",
        "--frontend-max-requests=" + CALLS_PER_CONNECTION,
        "--frontend-http2-max-concurrent-streams=" + STREAMS_MAX,
        "--frontend-http2-decoder-dynamic-table-size=0");
  }
}
