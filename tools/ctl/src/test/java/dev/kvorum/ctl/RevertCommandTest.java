package dev.kvorum.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `interop/go/ctl` has the tests with a backup and with etcd.
class RevertCommandTest {
  private final Kvorum server =
      Kvorum.builder().flag("max-txn-ops", "20").flag("max-request-bytes", "200000").flag("bcrypt-cost", "4").start();
  @AutoClose private final Etcdctl etcdctl = new Etcdctl(server);
  private final Keys keys = server.client().keys();

  private void run(String... lines) {
    for (String line : lines) {
      Outcome outcome = etcdctl.run(line);
      assertThat(outcome.status()).as("%s: %s", line, outcome).isZero();
    }
  }

  private List<String> contents() {
    return keys.get(KeyRange.prefix("a/")).keyValues().stream().map(kv -> kv.key().text() + "=" + kv.text()).toList();
  }

  private long grantLease() {
    return server.client().leases().grant(Duration.ofHours(1)).id();
  }

  /// Runs `meanwhile` while the command waits for its confirmation.
  private Outcome confirmAfter(Runnable meanwhile, String line) {
    InputStream in =
        new ByteArrayInputStream("y\n".getBytes(UTF_8)) {
          @Override
          public synchronized int read(byte[] buffer, int offset, int length) {
            meanwhile.run();
            return super.read(buffer, offset, length);
          }
        };
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int status = etcdctl.run(in, out, err, Map.of(), line.split(" "));
    return new Outcome(status, out.toString(UTF_8), err.toString(UTF_8));
  }

  @Test
  void nothingIsWrittenWithoutConfirmation() {
    run("put a/1 old", "del a/1");
    assertThat(etcdctl.run("revert a/ --to 2 --dry-run --yes"))
        .isEqualTo(
            new Outcome(
                0,
                "+ \"a/1\" \"old\" (revision 2)\n",
                "Plan to undo the changes after revision 2 through 3: create 1, overwrite 0, delete 0, skip 0.\n"));
    for (String answer : List.of("", "\n", "n\n", "yesterday\n")) {
      assertThat(etcdctl.runWith(answer, "revert a/ --to 2").status()).isOne();
    }
    assertThat(contents()).isEmpty();
    assertThat(etcdctl.runWith("y\n", "revert a/ --to 2").status()).isZero();
    assertThat(contents()).containsExactly("a/1=old");
    assertThat(etcdctl.run("revert a/ --to 2"))
        .isEqualTo(new Outcome(0, "Reverted 0 keys, skipped 0\n", "Nothing to revert.\n"));
  }

  @Test
  void writesAfterTheMistakeAreKeptUnlessTheUserIncludesThem() {
    run("put a/1 old", "put a/2 old", "put b other", "del a/ --prefix", "put a/2 new", "put a/3 new");
    Outcome safe = etcdctl.run("revert a/ --to 3 --yes");
    assertThat(safe.status()).isOne();
    assertThat(safe.out()).contains("! \"a/2\" skipped: written later, at revision 6", "Reverted 1 key, skipped 2");
    assertThat(contents()).containsExactly("a/1=old", "a/2=new", "a/3=new");

    Outcome all = etcdctl.run("revert a/ --to 3 --through now --yes");
    assertThat(all.status()).isZero();
    assertThat(all.err()).contains("This discards what was written to 2 keys at revisions 6 to 7");
    assertThat(contents()).containsExactly("a/1=old", "a/2=old");
  }

  @Test
  void aRangeOfRevisionsIsUndoneAndLaterDeletionsStay() {
    run("put a/1 old", "put a/2 old", "put a/1 bad", "put a/3 bad", "put a/2 bad", "del a/2", "put a/4 new");
    run("revert a/ --to 3 --through 5 --yes");
    assertThat(etcdctl.run("revert a/ --to 3 --through 6 --yes").out()).contains("\"a/2\" skipped: deleted later");
    assertThat(contents()).containsExactly("a/1=old", "a/4=new");
  }

  @Test
  void keysThatChangeAfterThePlanAreSkippedAndACompactionDoesNoHarm() {
    keys.run(Txn.of(Put.of("a/1", "old"), Put.of("a/2", "old"), Put.of("a/3", "old"), Put.of("a/4", "old")));
    run("del a/ --prefix", "put a/2 bad", "put a/5 bad");
    Outcome outcome =
        confirmAfter(
            () -> run("put a/1 new", "put a/2 new", "put a/3 old", "put a/5 new", "compaction 9"),
            "revert a/ --to 2 --through now");
    assertThat(outcome.status()).isOne();
    assertThat(outcome.out()).contains("! \"a/5\" skipped: changed after the plan", "Reverted 2 keys, skipped 3");
    assertThat(contents()).containsExactly("a/1=new", "a/2=new", "a/3=old", "a/4=old", "a/5=new");
  }

  @Test
  void aKeyGetsItsLeaseBackOrIsSkipped() {
    long alive = grantLease();
    long gone = grantLease();
    long ending = grantLease();
    keys.run(Txn.of(Put.of("a/1", "v").lease(alive), Put.of("a/2", "v").lease(gone), Put.of("a/3", "v").lease(ending)));
    run("del a/ --prefix", "lease revoke " + Long.toHexString(gone));
    Outcome outcome = confirmAfter(() -> server.client().leases().revoke(ending), "revert a/ --to 2");
    assertThat(outcome.status()).isOne();
    assertThat(outcome.out()).contains("\"a/2\" skipped: its lease", "\"a/3\" skipped: etcdserver: requested lease");
    assertThat(contents()).containsExactly("a/1=v");

    long fresh = grantLease();
    String replace = "revert a/2 --to 2 --yes --replace-lease " + Long.toHexString(fresh);
    run(replace, replace, "revert a/3 --to 2 --yes --replace-lease 0");
    assertThat(keys.get(KeyRange.prefix("a/")).keyValues()).map(kv -> kv.lease()).containsExactly(alive, fresh, 0L);
  }

  @Test
  void keysThatDoNotMatchAreNeitherRevertedNorTheFirstChange() {
    run("put a/x/1 old", "put a/y/1 old", "put a/y/2 old", "put a/x/2 new", "del a/ --prefix");
    assertThat(etcdctl.run("revert a/ --to 4 --match /1$ --yes").out()).endsWith("Reverted 2 keys, skipped 0\n");
    assertThat(contents()).containsExactly("a/x/1=old", "a/y/1=old");
    assertThat(etcdctl.run("revert a/ --to 4 --through now --match none").err()).contains("among the keys that match");
    Outcome invalid = etcdctl.run("revert a/ --to 4 --match ( --yes");
    assertThat(invalid.status()).isNotZero();
    assertThat(invalid.err()).contains("--match must be a regular expression: Unclosed group");
  }

  @Test
  void aLargePlanIsWrittenWithinTheServersLimits(@TempDir Path temporary) {
    for (int i = 0; i < 1_200; i++) {
      keys.put("a/" + (1_000 + i), i + "v".repeat(i < 1_150 ? 0 : 100_000));
    }
    List<String> before = contents();
    run("del a/ --prefix");
    String[] revert = "revert a/ --to 1201 --yes".split(" ");
    assertThat(etcdctl.run("", Map.of("TMPDIR", temporary + "/missing"), revert).err()).contains("set TMPDIR");
    assertThat(etcdctl.run("", Map.of("TMPDIR", temporary.toString()), revert).status()).isZero();
    assertThat(contents()).isEqualTo(before);
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void aRevertThatHasStoppedIsRepeatedWithPermissionOnThePrefixOnly() {
    for (int i = 100; i < 140; i++) {
      keys.put("a/" + i, "v");
    }
    List<String> before = contents();
    run("del a/ --prefix", "user add root:r", "user add app:p", "role add app", "user grant-role app app");
    run("role grant-permission app read a/ --prefix", "role grant-permission app write a/100 a/130", "auth enable");
    Outcome stopped = etcdctl.run("revert a/ --to 41 --yes --user app:p");
    assertThat(stopped.status()).isOne();
    assertThat(stopped.err()).contains("Stopped after 20 of 40 keys", "permission denied");
    assertThat(etcdctl.run("history a/ --prefix --user app:p").out()).hasLineCount(100);
    assertThat(etcdctl.run("history b --user app:p").err()).contains("permission denied");

    run("role grant-permission app readwrite a/ --prefix --user root:r");
    assertThat(etcdctl.run("revert a/ --to 41 --yes --user app:p").out()).endsWith("Reverted 20 keys, skipped 0\n");
    run("auth disable --user root:r");
    assertThat(contents()).isEqualTo(before);
  }
}
