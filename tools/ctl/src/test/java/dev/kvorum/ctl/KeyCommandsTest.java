package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A few calls of each kind; `interop/go/ctl` compares hundreds with etcd's own tool.
class KeyCommandsTest {
  @AutoClose private static Etcdctl etcdctl = new Etcdctl(Kvorum.start());

  private static void assertPrints(String line, String output) {
    assertThat(etcdctl.run(line)).as(line).isEqualTo(new Outcome(0, output, ""));
  }

  private static void assertRefuses(String line, int status, String complaint) {
    assertThat(etcdctl.run(line)).as(line).isEqualTo(new Outcome(status, "", "Error: " + complaint + "\n"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"%s\"", "'%s'", "%s\r\n", " %s ", "\"%s\"\r"})
  void variablesMayHaveTheQuotesAndLineBreaksOfAnEnvFile(String form) {
    String endpoints = "http://ann@" + etcdctl.endpoint() + "," + etcdctl.endpoint();
    Map<String, String> variables =
        Map.of("ETCDCTL_ENDPOINTS", form.formatted(endpoints), "ETCDCTL_COMMAND_TIMEOUT", form.formatted("31S"));
    Outcome outcome = etcdctl.run("", variables, "--debug", "get", "missing");
    assertThat(outcome.err()).contains("ETCDCTL_COMMAND_TIMEOUT=31s").doesNotContain("ignored");
    assertThat(outcome.status()).isZero();
  }

  @Test
  void whatIsPutIsReadAndDeleted() {
    assertPrints("put fruit/a apple", "OK\n");
    assertPrints("put fruit/b banana --prev-kv", "OK\n");
    assertPrints("put fruit/b berry --prev-kv", "OK\nfruit/b\nbanana\n");
    assertPrints("get fruit/ --prefix", "fruit/a\napple\nfruit/b\nberry\n");
    assertPrints("get fruit/a fruit/b", "fruit/a\napple\n");
    assertPrints("get fruit/ --prefix --stream --keys-only", "fruit/a\n\nfruit/b\n\n");
    assertPrints("get fruit/ --prefix --sort-by value --order descend --print-value-only", "berry\napple\n");
    assertPrints("get fruit/a --hex", "\\x66\\x72\\x75\\x69\\x74\\x2f\\x61\n\\x61\\x70\\x70\\x6c\\x65\n");
    assertPrints("del fruit/a fruit/b --range", "1\n");
    assertPrints("del fruit/ --prefix --prev-kv", "1\nfruit/b\nberry\n");
    assertPrints("get fruit/ --prefix", "");
  }

  @Test
  void anyBytesAreKeysAndValues() {
    String bytes = "\udcff\udc80\0é\n";
    assertThat(etcdctl.run("", Map.of(), "put", bytes, bytes).out()).isEqualTo("OK\n");
    assertThat(etcdctl.run("", Map.of(), "get", bytes).out()).isEqualTo(bytes + "\n" + bytes + "\n");
    assertThat(etcdctl.run("", Map.of(), "get", bytes, "-w", "json").out()).contains("\"key\":\"/4AAw6kK\"");
    assertThat(etcdctl.run("", Map.of(), "get", bytes, "-w", "fields").out())
        .contains("\"Key\" : \"\\xff\\x80\\x00é\\n\"\n");
  }

  @Test
  void aValueMayComeFromStdin() {
    assertThat(etcdctl.runWith("two\nlines\n", "put piped")).isEqualTo(new Outcome(0, "OK\n", ""));
    assertPrints("get piped", "piped\ntwo\nlines\n\n");
    assertRefuses("put piped", 128, "put command needs 1 argument and input from stdin or 2 arguments");
  }

  @Test
  void refusalsHaveEtcdsWordsAndStatus() {
    assertRefuses(
        "get a --prefix --from-key",
        128,
        "`--prefix` and `--from-key` cannot be set at the same time, choose one");
    assertRefuses("get a --order up", 4, "bad sort order up");
    assertRefuses("get a -w xml", 4, "unsupported output format");
    assertRefuses("get a -w table", 4, "table not supported as output format");
    assertRefuses("get a --rev 1000000", 1, "etcdserver: mvcc: required revision is a future revision");
    assertRefuses("put a b --lease 1234", 1, "etcdserver: requested lease not found");
    assertRefuses(
        "put a b --lease xyz",
        128,
        "bad lease ID (strconv.ParseInt: parsing \"xyz\": invalid syntax), expecting ID in Hex");
    assertRefuses("get a --cert=", 128, "empty string is passed to --cert option");
  }

  @Test
  void transactionsTakeOneBranch() {
    etcdctl.run("put seat free");
    String transaction =
        """
        val("seat") = "free"
        ver("seat") > "0"

        put seat "taken by me"
        get seat

        get seat

        """;
    assertThat(etcdctl.runWith(transaction, "txn"))
        .isEqualTo(new Outcome(0, "SUCCESS\n\nOK\n\nseat\ntaken by me\n", ""));
    assertThat(etcdctl.runWith(transaction, "txn -i"))
        .isEqualTo(
            new Outcome(
                0,
                """
                compares:
                success requests (get, put, del):
                failure requests (get, put, del):
                FAILURE

                seat
                taken by me
                """,
                ""));
    assertThat(etcdctl.runWith(transaction, "txn -w json").out())
        .startsWith("{\"header\":{")
        .contains("},\"responses\":[{\"Response\":{\"response_range\":{\"header\":")
        .endsWith("\"count\":1}}}]}\n");
    assertThat(etcdctl.runWith("\nput a b\n", "txn")).isEqualTo(new Outcome(3, "", "Error: EOF\n"));
  }

  @Test
  void leasesAreGrantedShownAndRevoked() {
    String granted = etcdctl.run("lease grant 600").out();
    assertThat(granted).matches("lease [0-9a-f]{16} granted with TTL\\(600s\\)\n");
    String id = granted.substring(6, 22);
    assertPrints("put leased v --lease " + id, "OK\n");
    assertThat(etcdctl.run("lease timetolive --keys " + id).out())
        .matches("lease " + id + " granted with TTL\\(600s\\), remaining\\(\\d+s\\), attached keys\\(\\[leased]\\)\n");
    assertThat(etcdctl.run("lease list").out()).startsWith("found 1 leases\n" + id + "\n");
    assertPrints("lease keep-alive --once " + id, "lease " + id + " keepalived with TTL(600)\n");
    assertPrints("lease revoke " + id, "lease " + id + " revoked\n");
    assertPrints("get leased", "");
    assertPrints("lease timetolive " + id, "lease " + id + " already expired\n");
    assertPrints("lease keep-alive " + id, "lease " + id + " expired or revoked.\n");
    assertRefuses("lease keep-alive --once " + id, 2, "etcdserver: requested lease not found");
    assertRefuses("lease revoke " + id, 1, "failed to revoke lease (etcdserver: requested lease not found)");
  }

  @Test
  void variablesStandForFlagsUnlessBothAreGiven() {
    etcdctl.run("put v 1");
    assertThat(etcdctl.run("", Map.of("ETCDCTL_HEX", "true"), "get", "v").out()).isEqualTo("\\x76\n\\x31\n");
    Outcome both = etcdctl.run("", Map.of("ETCDCTL_HEX", "true"), "get", "v", "--hex");
    assertThat(both.status()).isEqualTo(1);
    assertThat(both.err()).contains("\"level\":\"fatal\"", "\"environment-variable\":\"ETCDCTL_HEX\"");
    Outcome unknown = etcdctl.run("", Map.of("ETCDCTL_API", "3"), "get", "v");
    assertThat(unknown.out()).isEqualTo("v\n1\n");
    assertThat(unknown.err()).contains("unrecognized environment variable", "ETCDCTL_API=3");
  }
}
