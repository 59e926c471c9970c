package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kvorum.testing.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DebugPagesTest {
  @TempDir Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<EtcdServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    client.close();
    servers.forEach(EtcdServer::stop);
  }

  private HttpResponse<byte[]> get(String path) throws Exception {
    return get(servers.getFirst().clientAddresses().getFirst().getPort(), path);
  }

  private HttpResponse<byte[]> get(int port, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build();
    return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  private String text(String path) throws Exception {
    return new String(get(path).body(), StandardCharsets.UTF_8);
  }

  @Test
  void theVariablesAreThereForEverybodyAndNothingElse() throws Exception {
    servers.add(TestServer.start(directory));
    JsonObject variables = JsonParser.parseString(text("/debug/vars")).getAsJsonObject();
    assertThat(variables.keySet()).containsExactly("cmdline", "file_descriptor_limit", "memstats", "raft.status");
    assertThat(variables.getAsJsonObject("raft.status").get("raftState").getAsString()).isEqualTo("StateLeader");
    for (String path : new String[] {"/debug/pprof/", "/debug/pprof/heap", "/debug/log-level", "/debug/none"}) {
      assertThat(get(path).statusCode()).as(path).isEqualTo(404);
    }
  }

  @Test
  void profilesAreWhatTheJvmHasInTheirPlaces() throws Exception {
    servers.add(TestServer.start(directory, "--enable-pprof"));
    assertThat(text("/debug/pprof/")).contains("flight recording");
    assertThat(text("/debug/pprof/goroutine")).contains("\"apply\"", "java.lang.Thread.State");
    assertThat(text("/debug/pprof/heap")).contains("java.lang.String");
    assertThat(text("/debug/pprof/trace?seconds=1")).startsWith("FLR");
    assertThat(get("/debug/pprof/profile?seconds=0").statusCode()).isEqualTo(400);
  }

  @Test
  void theMetricsPortHasDebugPagesOnlyForThisMachine() throws Exception {
    int port = Ports.reserve();
    servers.add(TestServer.start(directory, "--enable-pprof", "--listen-metrics-urls=http://127.0.0.1:" + port));

    for (String path : List.of("/debug/vars", "/debug/pprof/", "/debug/pprof/cmdline", "/debug/log-level")) {
      assertThat(get(port, path).statusCode()).as(path).isEqualTo(get(path).statusCode()).isNotIn(403, 404);
      HttpRequest forwarded =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).header("Forwarded", "for=a").build();
      HttpResponse<String> refusal = client.send(forwarded, HttpResponse.BodyHandlers.ofString());
      assertThat(refusal.statusCode()).as(path).isEqualTo(403);
      assertThat(refusal.body()).contains("only on loopback", "use the client port: http://127.0.0.1:");
    }
    for (String path : List.of("/metrics", "/health", "/livez", "/version")) {
      assertThat(get(port, path).statusCode()).as(path).isEqualTo(200);
    }
  }
}
