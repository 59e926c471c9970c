package application;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.embed.Kvorum;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Uses the libraries inside `embed`: Netty, protobuf and bcrypt.
public final class Main {
  public static void main(String[] arguments) throws Exception {
    try (Kvorum etcd = Kvorum.builder().name("orders").dataDir(Path.of("data")).flag("bcrypt-cost", "4").start()) {
      use(etcd);
    }
  }

  private static void use(Kvorum etcd) throws Exception {
    URI url = etcd.listen().get(0);
    etcd.client().users().add("ann", "secret");
    try (Etcd remote = Etcd.connect(url.toString())) {
      remote.keys().put("greeting", "hello");
      try {
        remote.users().add("ann", "secret");
      } catch (RequestException refused) {
        GrpcCode code = refused.code();
        System.out.println("result: " + code);
      }
    }
    String body = "{\"key\":\"Z3JlZXRpbmc=\"}";
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      OutputStream out = socket.getOutputStream();
      String head = "POST /v3/kv/range HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: ";
      out.write((head + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      System.out.println("result: " + (response.contains("aGVsbG8=") ? "hello" : response));
    }
  }
}
