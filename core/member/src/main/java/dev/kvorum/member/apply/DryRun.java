package dev.kvorum.member.apply;

import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.Applier;
import dev.kvorum.state.Proposal;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.UnappliableException;
import java.io.IOException;
import java.util.List;

/// Applies the log to a state in memory, to preview the result. The db changes only if the caller commits.
public final class DryRun {
  private DryRun() {}

  /// @param machine must not be in use elsewhere
  /// @param entries consecutive; entries that `machine` has already applied are skipped
  public static void play(StateMachine machine, List<Entry> entries) throws IOException {
    for (Entry entry : entries) {
      if (entry.index() > machine.applier().appliedIndex()) {
        apply(machine.applier(), entry);
      }
    }
  }

  private static void apply(Applier applier, Entry entry) throws IOException {
    switch (entry.type()) {
      case NORMAL -> {
        if (entry.data().isEmpty()) {
          applier.applyEmpty(entry.index(), entry.term());
        } else {
          Proposal proposal = RequestCodec.decode(entry.data().array());
          applier.apply(entry.index(), entry.term(), proposal.header(), proposal.request(), false);
        }
      }
      case CONF_CHANGE ->
          applier.applyMembershipChange(
              entry.index(), entry.term(), Memberships.ofRaft(ConfChangeCodec.decodeV1(entry.data())));
      case CONF_CHANGE_V2 ->
          throw new UnappliableException("it is a joint configuration change, which etcd never makes");
    }
  }
}
