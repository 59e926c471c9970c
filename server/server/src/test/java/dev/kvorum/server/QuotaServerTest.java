package dev.kvorum.server;

import static dev.kvorum.server.InspectedServer.bytes;
import static dev.kvorum.server.InspectedServer.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.inspectpb.DiagnosisGrpc;
import dev.kvorum.api.inspectpb.Finding;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.ReportResponse;
import dev.kvorum.api.v3electionpb.CampaignRequest;
import dev.kvorum.api.v3electionpb.ElectionGrpc;
import dev.kvorum.api.v3electionpb.LeaderKey;
import dev.kvorum.api.v3electionpb.ProclaimRequest;
import dev.kvorum.api.v3electionpb.ResignRequest;
import dev.kvorum.api.v3lockpb.LockGrpc;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.testing.Await;
import io.grpc.Channel;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A full prefix, through each service that writes.
class QuotaServerTest {
  private static final String FULL = "etcdserver: quota exceeded: prefix \"/a/\" is limited to ";

  @AutoClose private InspectedServer inspected;
  private Path file;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    file = directory.resolve("quotas.yaml");
    Files.writeString(file, "quotas: [{prefix: /a/, keys: 1, bytes: 100}, {prefix: /b/, keys: 10, warn-only: true}]");
    inspected = new InspectedServer(directory, "--quota-file=" + file);
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(bytes(key)).build();
  }

  private static ReportResponse report(Channel user) {
    return DiagnosisGrpc.newBlockingStub(user).report(ReportRequest.getDefaultInstance());
  }

  private String metrics() {
    return new String(inspected.server.node().metricsPage(), StandardCharsets.UTF_8);
  }

  @Test
  void locksAndElectionsWorkInAFullPrefixUntilTheirReserveIsUsed() {
    var locks = LockGrpc.newBlockingStub(inspected.root);
    var elections = ElectionGrpc.newBlockingStub(inspected.root);
    inspected.put("/a/1", "v".repeat(96));
    CampaignRequest campaign = CampaignRequest.newBuilder().setName(bytes("/a/e")).setValue(bytes("1")).build();
    LeaderKey leader = elections.campaign(campaign).getLeader();
    ProclaimRequest.Builder proclaim = ProclaimRequest.newBuilder().setLeader(leader);
    elections.proclaim(proclaim.setValue(bytes("v".repeat(100))).build());
    for (int i = 0; i < 15; i++) {
      locks.lock(LockRequest.newBuilder().setName(bytes("/a/lock" + i)).build());
    }

    LockRequest lock = LockRequest.newBuilder().setName(bytes("/a/last")).build();
    assertThatThrownBy(() -> locks.lock(lock)).hasMessageEndingWith(FULL + "1 key");
    assertThatThrownBy(() -> elections.campaign(campaign)).hasMessageEndingWith(FULL + "1 key");
    assertThatThrownBy(() -> elections.proclaim(proclaim.setValue(bytes("v".repeat(10_000))).build()))
        .hasMessageEndingWith(FULL + "100 bytes");
    elections.proclaim(proclaim.setValue(bytes("2")).build());
    locks.lock(LockRequest.newBuilder().setName(bytes("/other")).build());

    elections.resign(ResignRequest.newBuilder().setLeader(leader).build());
    assertThat(text(locks.lock(lock).getKey())).startsWith("/a/");
  }

  @Test
  void theGatewayRefusesWithAStatusThatClientsDoNotRepeat() throws Exception {
    inspected.put("/a/1", "");
    String put = "{\"key\":\"L2EvMg==\"}"; // "/a/2"
    String nested = "{\"success\":[{\"request_txn\":{\"failure\":[{\"request_put\":" + put + "}]}}]}";
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(post(http, "kv/put", put)).startsWith("400 ").contains("quota exceeded");
      assertThat(post(http, "kv/txn", nested)).startsWith("400 ").contains("quota exceeded");
      assertThat(post(http, "lock/lock", "{\"name\":\"L2EvbA==\"}")).startsWith("200 "); // "/a/l"
      assertThat(post(http, "kv/put", "{\"key\":\"L2M=\"}")).startsWith("200 ");
    }
  }

  private String post(HttpClient http, String path, String json) throws Exception {
    URI url = inspected.server.clientUrls().getFirst().resolve("/v3/" + path);
    HttpRequest request = HttpRequest.newBuilder(url).POST(HttpRequest.BodyPublishers.ofString(json)).build();
    HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body();
  }

  @Test
  void aUserLearnsNothingOfAQuotaWithoutAPermissionForItsPrefix() {
    inspected.put("/a/1", "");
    assertThatThrownBy(() -> inspected.put("/a/2", "")).hasMessageEndingWith(FULL + "1 key");
    inspected.addReader(Map.of("/a/2", "/b0"));
    Channel reader = inspected.signIn("reader");
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(reader).put(put("/a/2")))
        .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
    assertThat(metrics()).contains("kvorum_quota_refusals_total{prefix=\"/a/\"} 1\n");
    assertThat(report(reader).getQuotasList()).map(quota -> text(quota.getPrefix())).containsExactly("/b/");
    assertThat(report(reader).getFindingsList()).isEmpty();
    assertThat(report(inspected.root).getFindingsList()).map(Finding::getCode).containsExactly("prefix-quota-near");
  }

  @Test
  void theMetricsAndTheDoctorShowTheUsageAndABadFile() throws Exception {
    inspected.put("/a/1", "12");
    assertThatThrownBy(() -> inspected.put("/a/2", "")).hasMessage("FAILED_PRECONDITION: " + FULL + "1 key");
    assertThat(metrics().lines().filter(line -> line.startsWith("kvorum_quota_")).map(line -> line.substring(13)))
        .containsExactlyInAnyOrder(
            "file_invalid 0", "limit_bytes{prefix=\"/a/\"} 100", "limit_keys{prefix=\"/a/\"} 1",
            "limit_keys{prefix=\"/b/\"} 10", "refusals_total{prefix=\"/a/\"} 1", "refusals_total{prefix=\"/b/\"} 0",
            "used_bytes{prefix=\"/a/\"} 6", "used_bytes{prefix=\"/b/\"} 0", "used_keys{prefix=\"/a/\"} 1",
            "used_keys{prefix=\"/b/\"} 0", "warn_only{prefix=\"/a/\"} 0", "warn_only{prefix=\"/b/\"} 1");
    inspected.addReader(Map.of());

    Files.writeString(file, "quotas:\n- prefix: /secret/\n");
    Await.until("the reload", () -> !inspected.server.member().quotas().fileError().isEmpty());
    assertThat(metrics()).contains("kvorum_quota_file_invalid 1\n");
    assertThat(report(inspected.root).getFindingsList().getLast().getMessage()).contains(file + ": line 2: ");
    assertThat(report(inspected.signIn("reader")).getFindingsList())
        .map(Finding::getMessage)
        .containsExactly("Member m cannot reload its quotas, and keeps the old ones: its log has the reason.");

    inspected.server.member().quotas().set(List.of());
    assertThat(metrics()).doesNotContain("prefix=");
  }
}
