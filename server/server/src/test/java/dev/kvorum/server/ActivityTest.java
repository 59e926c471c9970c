package dev.kvorum.server;

import static dev.kvorum.server.InspectedServer.bytes;
import static dev.kvorum.server.InspectedServer.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.inspectpb.ActivityGrpc;
import dev.kvorum.api.inspectpb.ClientDelay;
import dev.kvorum.api.inspectpb.DiagnosisGrpc;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.ReportResponse;
import dev.kvorum.api.inspectpb.TopRequest;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.api.inspectpb.Traffic;
import dev.kvorum.member.Member;
import dev.kvorum.member.request.ClientId;
import io.grpc.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActivityTest {
  private static String row(Traffic row) {
    return "%s %s r%d w%d e%d"
        .formatted(text(row.getName()), row.getUser(), row.getReads(), row.getWrites(), row.getErrors());
  }

  @Test
  void requestsAreCountedByPrefixClientAndMethod(@TempDir Path directory) throws Exception {
    try (InspectedServer server = new InspectedServer(directory)) {
      server.addReader(Map.of("/app/", "/app0"));
      server.put("/app/a", "x".repeat(5_000));
      server.put("/app/b", "");
      var reader = KVGrpc.newBlockingStub(server.signIn("reader"));
      assertThat(reader.rangeStream(RangeRequest.newBuilder().setKey(bytes("/app/a")).build()))
          .toIterable()
          .isNotEmpty();
      assertThatThrownBy(() -> reader.range(RangeRequest.newBuilder().setKey(bytes("secret:1")).build()))
          .hasMessageContaining("permission denied");
      var activity = ActivityGrpc.newBlockingStub(server.root);

      TopResponse top = activity.top(TopRequest.newBuilder().setLimit(100).build());

      assertThat(top.getPrefixesList()).map(ActivityTest::row).containsExactly("/app/  r1 w2 e0", "secret:  r1 w0 e1");
      assertThat(top.getPrefixes(0).getSentBytes()).isBetween(5_000L, 5_500L);
      assertThat(top.getClientsList())
          .map(ActivityTest::row)
          .contains("127.0.0.1 root r0 w2 e0", "127.0.0.1 reader r2 w0 e1");
      assertThat(top.getMethodsList())
          .map(ActivityTest::row)
          .contains("KV/Put  r0 w2 e0", "KV/RangeStream  r1 w0 e0")
          .noneMatch(row -> row.startsWith("Keyspace/"));
      assertThat(top.getSlowestList())
          .filteredOn(slow -> slow.getMethod().equals("KV/Put"))
          .hasSize(2)
          .allMatch(slow -> slow.getUser().equals("root") && slow.getLogNanos() > 0);
      assertThatThrownBy(() -> activity.top(TopRequest.newBuilder().setSeconds(301).build()))
          .hasMessageContaining("seconds must be between 1 and 300");
      assertThatThrownBy(() -> activity.top(TopRequest.newBuilder().setMemberId(1).build()))
          .hasMessageContaining("member not found");
    }
  }

  @Test
  void aCallThatIsRefusedBeforeItIsParsedCountsForItsClient(@TempDir Path directory) throws Exception {
    try (InspectedServer server = new InspectedServer(directory)) {
      server.addReader(Map.of());
      Channel reader = server.signIn("reader");
      Member member = server.server.member();
      // The request finds no room in the budget, and its client has its share of the room for waiting calls.
      long waiting = member.memory().plan().connectionBytesMax() / 10 * 9;
      ClientId other = new ClientId("127.0.0.1", "other");
      assertThat(member.memory().tryOpenStream(other, waiting)).isTrue();
      long held = member.memory().limitBytes() / 8 * 7 - 100_000;
      member.memory().force(held);

      assertThatThrownBy(() -> server.put("large", "x".repeat(100_000))).hasMessageContaining("too many requests");

      TopResponse top = ActivityGrpc.newBlockingStub(server.root).top(TopRequest.getDefaultInstance());
      assertThat(top.getMethodsList()).map(ActivityTest::row).contains("KV/Put  r0 w1 e1");
      assertThat(top.getProtectionsList())
          .map(each -> each.getProtection() + " " + each.getCount())
          .containsExactly("refusal 1");
      ClientDelay refused = top.getDelays(0);
      assertThat(refused.getClient() + " " + refused.getResource()).isEqualTo("127.0.0.1 memory");
      assertThat(refused.getConnection()).matches("127.0.0.1:\\d+");
      assertThat(refused.getTotal().getRefused()).isOne();
      assertThat(metrics(server))
          .contains(
              "\nkvorum_admission_fair 1\n", "\nkvorum_admission_refused_total{resource=\"memory\"} 1\n",
              "\nkvorum_admission_waiting_requests{resource=\"large_reads\"} 0\n");
      assertThat(report(server.root).getFindingsList())
          .noneMatch(finding -> finding.getCode().equals("low-memory"))
          .anyMatch(finding -> finding.getMessage().contains("the client \"127.0.0.1\" for memory"));
      assertThat(report(reader).getFindingsList())
          .filteredOn(finding -> finding.getCode().equals("client-delayed"))
          .singleElement()
          .satisfies(finding -> assertThat(finding.getMessage()).contains("a client").doesNotContain("127.0.0.1"));
      member.memory().give(held);
      member.memory().closeStream(other, waiting);
    }
  }

  @Test
  void theReportSaysThatFairAdmissionIsOff(@TempDir Path directory) throws Exception {
    try (InspectedServer server = new InspectedServer(directory, "--fair-admission=false")) {
      assertThat(report(server.root).getUncheckedList()).singleElement().asString().contains("Fair admission is off");
      assertThat(metrics(server)).contains("\nkvorum_admission_fair 0\n");
    }
  }

  private static ReportResponse report(Channel channel) {
    return DiagnosisGrpc.newBlockingStub(channel).report(ReportRequest.getDefaultInstance());
  }

  private static String metrics(InspectedServer server) throws IOException {
    URI page = URI.create("http://127.0.0.1:" + server.server.clientAddresses().getFirst().getPort() + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
