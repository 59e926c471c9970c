package dev.kvorum.node.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.AuditListener.Asked;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.node.log.Rotation;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
  private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-01-31T09:15:04Z"), ZoneOffset.UTC);
  private static final Caller ALICE = new Caller("t0ken", "alice-cn", "/127.0.0.1:5", Runnable::run);

  @TempDir Path directory;
  private final MetricsRegistry metrics = new MetricsRegistry();

  private AuditLog open(Path file) throws IOException {
    return AuditLog.open(file, Rotation.DEFAULT, CLOCK, metrics);
  }

  private static Asked put(Bytes key) {
    return new Asked("KV/Put", Request.Put.of(key, Bytes.utf8("a value")), ALICE.as(new Login("alice", 0)));
  }

  private List<String> linesOf(Asked... all) throws IOException {
    Path file = directory.resolve("audit.log");
    AuditLog log = open(file);
    for (Asked asked : all) {
      log.granted(asked, null);
    }
    log.end();
    return Files.readAllLines(file);
  }

  @Test
  void aLineSaysWhoDidWhatAndFromWhere() throws Exception {
    assertThat(linesOf(put(Bytes.utf8("foo"))))
        .containsExactly(
            "{\"ts\":\"2026-01-31T09:15:04.000000Z\",\"user\":\"alice\",\"certificate\":\"alice-cn\","
                + "\"remote\":\"127.0.0.1:5\",\"method\":\"KV/Put\",\"key\":\"foo\",\"code\":\"OK\"}");
  }

  @Test
  void keysStayTextWhateverIsInThem() throws Exception {
    String hostile = "a\"}\n{\"user\":\"bob\u001b[2J\u009b2J";
    assertThat(linesOf(put(Bytes.utf8(hostile)), put(Bytes.wrap(new byte[] {'a', (byte) 0xff}))))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .contains("\"key\":\"a\\\"}\\n{\\\"user\\\":\\\"bob\\u001b[2J\\u009b2J\",\"code\":\"OK\"}"),
            line -> assertThat(line).contains("\"key_base64\":\"Yf8=\",\"code\":\"OK\"}"));
  }

  @Test
  void longKeysAndLargeTransactionsAreCut() throws Exception {
    Bytes key = Bytes.utf8("€".repeat(1000)); // three bytes each, so that the last is cut in two
    Request.Txn txn = new Request.Txn(List.of(), Collections.nCopies(200, Request.Put.of(key, Bytes.EMPTY)), List.of());
    assertThat(linesOf(put(key), new Asked("KV/Txn", txn, ALICE)))
        .satisfiesExactly(
            line -> assertThat(line).contains("\"key\":\"" + "€".repeat(341) + "\",\"key_size\":3000,"),
            line -> {
              assertThat(line).hasSizeLessThan(20_000).contains("{\"more\":185}]");
              assertThat(line.split("\"op\":\"put\"", -1)).hasSize(1 + 15);
            });
  }

  @Test
  void neitherValuesNorPasswordsNorTokensAreTold() throws Exception {
    var login = AuthenticateRequest.newBuilder().setName("alice").setPassword("s3cret").build();
    assertThat(linesOf(put(Bytes.utf8("k")), new Asked("Auth/Authenticate", login, ALICE)))
        .hasSize(2)
        .noneMatch(line -> line.contains("a value") || line.contains("s3cret") || line.contains("t0ken"))
        .last()
        .asString()
        .contains("\"name\":\"alice\"");
  }

  @Test
  void readsAreToldOnlyWhenTheyAreRefused() throws Exception {
    Path file = directory.resolve("audit.log");
    Asked range = new Asked("KV/Range", Request.Range.of(Bytes.utf8("a"), Bytes.utf8("b")), ALICE);
    AuditLog log = open(file);
    log.granted(range, null);
    log.refused(range, EtcdException.of(EtcdError.PERMISSION_DENIED));
    log.end();
    assertThat(Files.readAllLines(file))
        .singleElement()
        .asString()
        .endsWith(
            "\"method\":\"KV/Range\",\"key\":\"a\",\"range_end\":\"b\",\"code\":\"PermissionDenied\","
                + "\"error\":\"etcdserver: permission denied\"}");
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /dev/full")
  void aFullDiskHoldsUpNobodyAndWhatItCostIsCounted() throws Exception {
    Path path = Files.createSymbolicLink(directory.resolve("audit.log"), Path.of("/dev/full"));
    AuditLog log = open(path);
    Asked large = put(Bytes.utf8("k".repeat(1000)));
    for (int i = 0; i < 5_000; i++) {
      log.granted(large, null);
    }
    long lost = (long) ((Counter) metrics.families().getFirst().labels()).value();
    assertThat(lost).isBetween(1_000L, 2_000L);
    Path roomy = Files.createFile(directory.resolve("roomy"));
    Files.move(
        Files.createSymbolicLink(directory.resolve("other"), roomy), path, StandardCopyOption.ATOMIC_MOVE);
    Await.until("the count of lost lines", () -> Files.readString(roomy).endsWith("\"lost\":" + lost + "}\n"));
    assertThat(Files.readAllLines(roomy)).hasSize(5_000 - (int) lost + 1);
    log.end();
  }
}
