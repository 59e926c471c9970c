package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.member.ShiftedMember;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Three members pass 90 days on the manual clock, with light traffic and with wall clocks that jump by hours. For a
/// shorter run, give `-Dkvorum.days=N`, which shortens the three months alike.
///
/// Two members are never restarted. The first of them leads for 53 days in one term, which is longer than 2^32 ms.
@LongTier
class MonthsTest {
  private static final int DAYS = Integer.getInteger("kvorum.days", 90);
  private static final int MONTH_DAYS = Math.max(1, DAYS / 3);
  private static final Duration BACKUP_RETENTION = Duration.ofDays(Math.min(7, MONTH_DAYS));

  private final RandomGenerator random;
  @AutoClose private final Warnings warnings = new Warnings();
  @AutoClose private final Cluster cluster;
  private final Agenda agenda;
  private WatchedHistory history;
  private Disturbances disturbances;
  private KeyCheck keys;
  private LeaseCheck leases;
  private TokenCheck tokens;
  private BackupCheck backup;

  MonthsTest(long seed) {
    random = new SplittableRandom(seed);
    cluster = new Cluster(random);
    agenda = cluster.agenda();
  }

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    Path store = directory.resolve("backup");
    cluster.start(directory.resolve("secret"), store, BACKUP_RETENTION);
    history = new WatchedHistory(cluster, cluster.members().getFirst(), BACKUP_RETENTION.plusDays(3));
    disturbances = new Disturbances(cluster, warnings, random);
    keys = new KeyCheck(cluster, history, random);
    leases = new LeaseCheck(cluster, disturbances);
    tokens = new TokenCheck(cluster);
    backup = new BackupCheck(agenda, history, disturbances, store, BACKUP_RETENTION);
    agenda.pass(Duration.ofHours(1));
    assertThat(warnings.take()).allMatch(line -> line.contains("simple token is not cryptographically signed"));
  }

  @SeededTest
  void membersPassMonthsWhileTheirWallClocksJump() throws Exception {
    planTraffic();
    planDisturbances();
    List<MetricsCheck> metrics = cluster.lasting().stream().map(MetricsCheck::new).toList();
    GrowthCheck growth = new GrowthCheck(cluster);

    for (int day = 1; day <= DAYS; day++) {
      if (day == 1 || day % 5 == 0) { // 2^31 ms end on day 25, and 2^32 ms on day 50
        leases.planDay();
        agenda.after(agenda.upTo(Duration.ofHours(12)), disturbances::jump);
      }
      agenda.runUntil(Duration.ofDays(day));
      agenda.run(() -> assertThat(warnings.take()).as("warnings").isEmpty());
      agenda.run(keys::checkKeys);
      agenda.run(backup::checkRetention);
      agenda.run(() -> metrics.forEach(each -> each.check(history.revisionAt(agenda.now()))));
      if ((day - 1) % MONTH_DAYS >= MONTH_DAYS / 2) {
        growth.sample();
      }
      if (day % MONTH_DAYS == 0) {
        agenda.run(growth::endMonth);
      }
    }

    agenda.run(() -> backup.checkLatest(keys.acknowledged()));
    agenda.run(keys::checkQuota);
    agenda.run(this::checkComparison);
    assertThat(leases.ended()).isGreaterThan(5 * DAYS);
    assertThat(backup.restoredTimes()).isGreaterThanOrEqualTo(DAYS / 2);
  }

  private ShiftedMember anyMember() {
    return cluster.members().get(random.nextInt(3));
  }

  private void planTraffic() {
    agenda.about(Duration.ofMinutes(5), () -> keys.write(anyMember()));
    agenda.about(Duration.ofMinutes(10), keys::checkCompaction);
    agenda.about(Duration.ofHours(2), tokens::issueSimpleToken);
    agenda.about(Duration.ofHours(2), tokens::issueJwt);
    agenda.after(Duration.ofDays(DAYS / 2), () -> tokens.issueMany(600));
    agenda.about(Duration.ofMinutes(30), backup::checkSnapshots);
    agenda.about(Duration.ofHours(6), backup::checkRestoreByTime);
    agenda.about(Duration.ofHours(3), () -> new InspectionCheck(cluster).check(anyMember(), keys));
  }

  /// The first day has each kind of disturbance.
  private void planDisturbances() {
    agenda.after(Duration.ofHours(4), () -> disturbances.shift(cluster.members(), Disturbances.SHIFT_HOURS_MAX));
    agenda.after(Duration.ofHours(7), () -> disturbances.moveLeader(cluster.members().getLast()));
    agenda.after(Duration.ofHours(10), this::restart);
    agenda.after(Duration.ofHours(13), () -> disturbances.shift(cluster.members(), -Disturbances.SHIFT_HOURS_MAX));
    agenda.after(Duration.ofHours(30), () -> disturbances.moveLeader(cluster.members().get(1)));
    agenda.after(Duration.ofHours(60), this::keepLeaderAndThenChangeIt);
    agenda.about(Duration.ofDays(4), disturbances::jump);
    agenda.about(Duration.ofDays(4), this::restart);
  }

  private void keepLeaderAndThenChangeIt() throws InterruptedException {
    ShiftedMember first = cluster.members().getFirst();
    disturbances.moveLeader(first);
    long term = first.node().member().raftTerm();
    agenda.after(
        Duration.ofDays(DAYS * 53L / 90),
        () -> {
          agenda.about(Duration.ofDays(1), () -> disturbances.moveLeader(anyMember()));
          assertThat(first.node().member().raftTerm()).isEqualTo(term);
        });
  }

  /// After more than 50 writes, the member can need the leader's database.
  private void restart() throws Exception {
    disturbances.restart(
        () -> {
          for (int left = random.nextInt(150); left > 0; left--) {
            keys.write(cluster.leader());
          }
        });
  }

  /// No metric counts the comparisons, so a value is changed in a file.
  private void checkComparison() throws Exception {
    ShiftedMember member = cluster.members().get(1);
    disturbances.moveLeader(cluster.members().getFirst());
    String value = "the value that is damaged";
    cluster.client(member).keys().put("/damaged", value);
    agenda.pass(Duration.ofMinutes(1));
    cluster.command(() -> damage(member, value));
    Duration limit = Cluster.COMPARE_INTERVAL.multipliedBy(3);
    agenda.await("the damage is found", limit, member.node().member().damage()::isFound);
    assertThat(warnings.take()).anyMatch(line -> line.contains("members hold different data"));
  }

  private static void damage(ShiftedMember member, String value) throws IOException {
    try (DiskFile file = member.disk().open(member.node().member().config().dbFile(), Disk.OpenMode.WRITE)) {
      ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.readFully(content, 0);
      String text = new String(content.array(), StandardCharsets.ISO_8859_1);
      for (int at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + 1)) {
        file.write(ByteBuffer.wrap(new byte[] {'T'}), at);
      }
    }
  }
}
