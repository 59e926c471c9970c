package dev.kvorum.healing.log;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.raft.Entry;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [LogOutline] of a running member. It records each term in the [TermsFile], before the entries leave memory.
public final class OwnOutline {
  private static final Logger LOG = LoggerFactory.getLogger(OwnOutline.class);

  private final MemberView local;
  private final TermsFile file;
  private final long appliedAtStart;

  /// Owned by the raft loop.
  private List<TermRun> committed;

  // Owned by the apply loop.
  private long term;
  private long secondIndexOfTerm;

  /// On the thread that starts the member.
  public OwnOutline(MemberView local) {
    this.local = local;
    this.file = new TermsFile(local.world().disk(), local.config(), local.clusterId(), local.memberId());
    this.appliedAtStart = local.position().index();
    this.committed = file.read();
  }

  /// Any thread.
  ///
  /// @param then runs on the raft loop
  public void read(Consumer<LogOutline> then) {
    local.readLog(log -> then.accept(LogOutlines.of(log, committed, appliedAtStart)));
  }

  /// On the apply loop.
  public void applied(Entry entry) {
    if (entry.term() != term) {
      term = entry.term();
      secondIndexOfTerm = entry.index() + 1;
    }
    if (entry.index() <= secondIndexOfTerm) {
      read(own -> record(LogOutlines.committedRuns(own)));
    }
  }

  /// Asks the leader for the terms that a snapshot has skipped, or that are older than the file. Any thread.
  public void complete() {
    long leader = local.raft().lead();
    if (leader != local.memberId()) {
      local.ask(
          leader,
          PeerMonitor.STATUS.question(StatusQuery.newBuilder().setLogFor(local.memberId()).build()),
          status -> read(own -> record(LogOutlines.extended(own, status.getLog()))),
          why -> {
            if (why.code() != GrpcCode.UNIMPLEMENTED) {
              local.loop().schedule(local.electionNanos(), this::complete);
            }
          });
    }
  }

  private void record(List<TermRun> runs) {
    if (!runs.isEmpty() && !runs.equals(committed)) {
      committed = runs;
      local.storage().diskLoop().execute(() -> write(runs));
    }
  }

  private void write(List<TermRun> runs) {
    try {
      file.write(runs);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to record the terms of the log");
    }
  }
}
