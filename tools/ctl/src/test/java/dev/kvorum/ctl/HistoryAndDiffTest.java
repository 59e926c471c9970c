package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `interop/go/ctl` has the tests with a backup and with etcd.
class HistoryAndDiffTest {
  private static final String TIME = "\\d{4}-\\d\\d-\\d\\dT\\S+";

  private final Kvorum server = Kvorum.start();
  @AutoClose private final Etcdctl etcdctl = new Etcdctl(server);

  @BeforeEach
  void writeRevisions2To7() {
    String lines = "put a/1 one,put a/2 two,del a/ --prefix,put a/1 again,put a/3 three,put b other";
    for (String line : lines.split(",", -1)) {
      assertThat(etcdctl.run(line).status()).isZero();
    }
  }

  /// In `output`, `@` stands for a time.
  private void assertPrints(String line, String output) {
    Outcome outcome = etcdctl.run(line);
    assertThat(new Outcome(outcome.status(), outcome.out().replaceAll(TIME, "@"), outcome.err()))
        .as(line)
        .isEqualTo(new Outcome(0, output, ""));
  }

  private void assertRefuses(String line, int status, String error) {
    Outcome outcome = etcdctl.run(line);
    assertThat(outcome.err()).as(line).contains(error);
    assertThat(outcome.status()).as(line).isEqualTo(status);
  }

  @Test
  void historyShowsDeletionsAndEarlierVersionsAndEnds() {
    assertPrints("history a/1", "2 @ PUT \"a/1\" \"one\"\n4 @ DELETE \"a/1\"\n5 @ PUT \"a/1\" \"again\"\n");
    assertPrints("history unknown --prefix=false", "");
    assertPrints(
        "history a/ --prefix --summary --from 3 --to 4",
        "3 @ put 1, deleted 0: \"a/2\"\n4 @ put 0, deleted 2: \"a/1\", ...\n");
  }

  @Test
  void anArgumentThatEndsWithASlashIsAPrefix() {
    assertPrints("history a/ --from 6", "6 @ PUT \"a/3\" \"three\"\n");
    assertPrints("history a/ --prefix=false", "");
    assertThat(etcdctl.run("history a"))
        .isEqualTo(new Outcome(0, "", "This key has no changes. --prefix lists all keys that begin with it.\n"));
  }

  /// The first change of a cluster has a time of its own, because no other change is within the second before it.
  @Test
  void theCommandsTakeTheTimesThatHistoryShows() {
    String time = etcdctl.run("history a/1 --to 2").out().split(" ", -1)[1];
    String inUtc = ChangeTime.text(OffsetDateTime.parse(time).toInstant().toEpochMilli(), ZoneOffset.UTC);
    assertThat(etcdctl.run("history a/1 --to 2 -w json").out()).contains("\"time\":\"" + inUtc);
    assertPrints("history a/ --to " + time, "2 @ PUT \"a/1\" \"one\"\n");
    assertThat(etcdctl.run("history a/ --since 2h")).isEqualTo(etcdctl.run("history a/"));
    assertThat(etcdctl.run("diff a/ --since " + time))
        .isEqualTo(new Outcome(0, etcdctl.run("diff a/ --from 2").out(), "--since is " + time + ", at revision 2.\n"));
    assertThat(etcdctl.run("revert a/ --dry-run --to " + time).err()).contains("after revision 2 through 3");
    assertThat(etcdctl.run("revert a/ --yes --since " + time).out()).endsWith("Reverted 2 keys, skipped 0\n");
    assertPrints("get a/ --prefix", "a/1\none\n");
  }

  @Test
  void aCompactionIsAGapOrAnErrorThatPointsToTheBackup() {
    etcdctl.run("compaction 6");
    String gap = "2-5 GAP compacted on the server; --backup-url reads a backup\n";
    assertPrints("history a/1", gap + "5 @ PUT \"a/1\" \"again\"\n");
    assertPrints("history a/3", gap + "6 @ PUT \"a/3\" \"three\"\n");
    assertRefuses("diff a/ --from 3", 1, "compacted revision 3; give --backup-url");
    assertRefuses("revert a/ --to 3", 1, "compacted revision 3; give --backup-url");
  }

  @Test
  void aRevisionThatArrivesInFragmentsIsShownWhole() {
    for (int i = 0; i < 6; i++) {
      server.client().keys().put("large/" + i + "k".repeat(i == 0 ? 0 : 600_000), "");
    }
    etcdctl.run("del large/ --prefix");
    assertPrints("history large/ --prefix --summary --from 14", "14 @ put 0, deleted 6: \"large/0\", ...\n");
  }

  @Test
  void diffComparesTwoRevisions() {
    assertPrints(
        "diff a/ --from 3",
        """
        - "a/1" "one" (revision 2)
        + "a/1" "again" (revision 5)
        - "a/2" "two" (revision 3)
        + "a/3" "three" (revision 6)
        """);
    assertPrints("diff a/ --from 1 --to 4", "");
    assertPrints("diff a/ --from 3 --prefix=false", "");
    assertPrints(
        "diff a/ --from 2 --to 3 -w json",
        """
        {"type":"CREATE","kv":{"key":"YS8y","create_revision":3,"mod_revision":3,"version":1,"value":"dHdv","lease":0}}
        """);
  }

  @Test
  void binaryDataIsEscapedAndLongValuesAreCut() {
    server.client().keys().put(Bytes.of(new byte[] {'c', -1}), Bytes.of(new byte[] {27, '\n', 0, 'x'}));
    assertPrints("history c --prefix", "8 @ PUT \"c\\xff\" \"\\x1b\\n\\x00x\"\n");
    assertPrints("history c --prefix --hex --value-bytes 1", "8 @ PUT \"\\x63\\xff\" \"\\x1b\"... (4 bytes)\n");
  }

  @Test
  void badArgumentsAreRefused() {
    assertRefuses("diff a/", 1, "\"from\" not set");
    assertRefuses("diff a/ --from 8", 1, "the newest is 7");
    assertRefuses("history a --from 5 --to 4", 128, "--to must not be before --from");
    assertRefuses("history a --since 5", 128, "--since takes an age");
    assertRefuses("history a --since 1h --from 2", 128, "only one of --since and --from");
    assertRefuses("history a --from 1h --to 2h", 128, "--to must not be before --from");
    assertRefuses("revert a/ --to 2999-01-01", 1, "--to is in the future");
    assertRefuses("history a -w table", 4, "table not supported");
    assertRefuses("history a --backup-history x", 128, "need --backup-url");
    assertRefuses("revert a/ --to 0", 128, "--to must be a revision of 1 or more");
    assertRefuses("revert a/ --to 3 --through 3", 128, "--through must be after --to");
    assertRefuses("revert a/ --to 3 --through all", 128, "--through must be a revision");
    assertRefuses("revert a/ --to 3 --replace-lease 7", 1, "lease not found");
  }

  @Test
  void theAbbreviationsOfEtcdsCommandsStillWork() {
    assertPrints("r list", "");
    assertThat(etcdctl.run("h").out()).contains("Undo commands");
  }
}
