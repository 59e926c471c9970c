package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Loop;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.CorruptionOptions;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.membership.MemberIds;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares this member's keys with the other members', before it serves and while it leads. Owned by one loop; hashes
/// are computed on other threads.
///
/// At most one check of each kind runs at a time. The interval counts from the end of the previous check.
public final class CorruptionChecks {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionChecks.class);

  private final ClusterHashes cluster;
  private final Loop loop;
  private final CorruptionOptions options;
  private final long timeoutNanos;
  private boolean leads;
  /// The revision up to which all members' compaction hashes are known to match.
  private long checkedRevision;

  /// @param timeoutNanos how long an answer may take; for the log
  public CorruptionChecks(ClusterHashes cluster, Loop loop, CorruptionOptions options, long timeoutNanos) {
    this.cluster = cluster;
    this.loop = loop;
    this.options = options;
    this.timeoutNanos = timeoutNanos;
  }

  /// Runs before clients are served. Any thread; exactly one of the two callbacks runs, on the loop.
  public void beforeServing(Runnable passed, Consumer<StartupException> failed) {
    loop.execute(
        () -> {
          begins("starting initial corruption check");
          cluster.hash(
              0,
              onLoop(
                  own ->
                      cluster.askOthers(
                          own.hashRevision(), others -> concludeInitial(own, others, passed, failed)),
                  why -> failed.accept(failure("failed to fetch hash (" + why.text() + ")"))));
        });
  }

  private void concludeInitial(
      KeyHash own, List<Survey.Answer<KeyHash>> others, Runnable passed, Consumer<StartupException> failed) {
    if (new InitialCheck(cluster.memberId(), own).passes(others)) {
      LOG.atInfo()
          .addKeyValue("local-member-id", MemberIds.toHex(cluster.memberId()))
          .log("initial corruption checking passed; no corruption");
      passed.run();
    } else {
      failed.accept(failure("found data inconsistency with peers"));
    }
  }

  private StartupException failure(String what) {
    String why = MemberIds.toHex(cluster.memberId()) + " " + what;
    LOG.atError().addKeyValue("error", why).log("checkInitialHashKV failed");
    return new StartupException(why);
  }

  /// Starts the periodic checks. Any thread.
  public void start() {
    if (options.everyNanos() > 0) {
      LOG.atInfo()
          .addKeyValue("local-member-id", MemberIds.toHex(cluster.memberId()))
          .addKeyValue("interval", Duration.ofNanos(options.everyNanos()))
          .log("enabled corruption checking");
      repeat(options.everyNanos(), this::compareKeys);
    }
    if (options.compactedEveryNanos() > 0) {
      repeat(options.compactedEveryNanos(), this::compareCompactions);
    }
  }

  /// On the loop: whether this member leads now.
  public void leads(boolean now) {
    leads = now;
  }

  /// @param check must run its argument on the loop when it has finished
  private void repeat(long everyNanos, Consumer<Runnable> check) {
    loop.schedule(
        everyNanos,
        () -> {
          if (leads) {
            check.accept(() -> repeat(everyNanos, check));
          } else {
            repeat(everyNanos, check);
          }
        });
  }

  // ---- The current keys

  private void compareKeys(Runnable ended) {
    Consumer<EtcdException> failed =
        why -> {
          LOG.atWarn().addKeyValue("error", why.text()).log("failed to check hash KV");
          ended.run();
        };
    cluster.hash(
        0,
        onLoop(
            before ->
                cluster.askOthers(
                    before.hashRevision(),
                    others ->
                        cluster.whenUpToDate(
                            () -> cluster.hash(0, onLoop(after -> concludeKeys(before, after, others, ended), failed)),
                            why -> loop.execute(() -> failed.accept(why)))),
            failed));
  }

  private void concludeKeys(KeyHash before, KeyHash after, List<Survey.Answer<KeyHash>> others, Runnable ended) {
    new PeriodicCheck(cluster.memberId(), before, after).accused(others).ifPresent(cluster::accuse);
    ended.run();
  }

  // ---- Compaction hashes

  private void compareCompactions(Runnable ended) {
    begins("starting compact hash check");
    List<Long> unchecked =
        cluster.hashedCompactions().reversed().stream().filter(revision -> revision > checkedRevision).toList();
    compareCompaction(unchecked, 0, ended);
  }

  /// Compares from the newest hash backwards, until one comparison has a result.
  private void compareCompaction(List<Long> unchecked, int at, Runnable ended) {
    if (at == unchecked.size()) {
      endCompactions(at, ended);
      return;
    }
    cluster.hash(
        unchecked.get(at),
        onLoop(
            own -> compareWithOthers(own, unchecked, at, ended),
            why -> compareCompaction(unchecked, at + 1, ended)));
  }

  private void compareWithOthers(KeyHash own, List<Long> unchecked, int at, Runnable ended) {
    KvHash hash = new KvHash(own.hash(), own.compactRevision(), own.hashRevision());
    cluster.askOthers(
        hash.revision(),
        others -> {
          if (others.isEmpty()) {
            compareCompaction(unchecked, at + 1, ended);
            return;
          }
          switch (new CompactHashCheck(cluster.memberId(), hash).judge(others)) {
            case CompactHashCheck.Verdict.Open ignored -> compareCompaction(unchecked, at + 1, ended);
            case CompactHashCheck.Verdict.Equal ignored -> {
              checkedRevision = hash.revision();
              endCompactions(at + 1, ended);
            }
            case CompactHashCheck.Verdict.Corrupt(List<Long> accused) -> {
              accused.forEach(cluster::accuse);
              endCompactions(at + 1, ended);
            }
          }
        });
  }

  private static void endCompactions(int checked, Runnable ended) {
    LOG.atInfo().addKeyValue("number-of-hashes-checked", checked).log("finished compaction hash check");
    ended.run();
  }

  private void begins(String what) {
    LOG.atInfo()
        .addKeyValue("local-member-id", MemberIds.toHex(cluster.memberId()))
        .addKeyValue("timeout", Duration.ofNanos(timeoutNanos))
        .log(what);
  }

  private <T> Reply<T> onLoop(Consumer<T> complete, Consumer<EtcdException> refuse) {
    return Reply.on(loop, complete, refuse);
  }
}
