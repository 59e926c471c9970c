package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.S3Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The built programs load `lib/kvorum-s3.jar` on their own Java runtime.
@CiTier
class S3JarTest {
  private static final String TOKEN = "a-session-token";
  private static final String ERROR = "InvalidAccessKeyId (HTTP 403); check the credentials";

  private final HttpServer store;
  private final String url;

  S3JarTest() throws IOException {
    store = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", S3JarTest::refuse);
    store.start();
    url = S3Server.url("p", store.getAddress().getPort());
  }

  @AfterEach
  void stop() {
    store.stop(0);
  }

  private static void refuse(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(403, 0);
      byte[] body = "<Error><Code>InvalidAccessKeyId</Code></Error>".getBytes(StandardCharsets.UTF_8);
      exchange.getResponseBody().write(body);
    }
  }

  private static List<String> command(String program, String... arguments) {
    List<String> command = new ArrayList<>(List.of("env"));
    S3Server.variables().forEach((name, value) -> command.add(name + "=" + value));
    command.add("AWS_SESSION_TOKEN=" + TOKEN);
    command.add(Repository.root().resolve("dist/target/kvorum/bin").resolve(program).toString());
    command.addAll(List.of(arguments));
    return command;
  }

  @Test
  void aMemberStartsWithWrongCredentialsAndTheLibraryLogsNothing(@TempDir Path directory) throws Exception {
    Program archive = new Program("the archive", command("etcd"));
    try (Node etcd = Node.alone(archive, directory, "--log-level=debug", "--backup-url", url).serve()) {
      etcd.awaitOutput(ERROR);
      assertThat(etcd.output()).doesNotContain(TOKEN, "AWS4-HMAC", "SLF4J");
    }
  }

  @Test
  void etcdutlReportsWrongCredentialsInOneLine() throws Exception {
    Process tool = new ProcessBuilder(command("etcdutl", "backup", "list", url)).redirectErrorStream(true).start();
    assertThat(tool.inputReader().lines()).singleElement().asString().endsWith(ERROR);
    assertThat(tool.waitFor()).isEqualTo(1);
  }
}
