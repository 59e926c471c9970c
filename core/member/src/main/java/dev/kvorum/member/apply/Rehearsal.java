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

/// What a state will be once its log is applied to it: looked at ahead, in memory. Nothing of it reaches the db unless
/// somebody commits it.
public final class Rehearsal {
  private Rehearsal() {}

  /// @param machine which nobody else uses
  /// @param entries consecutive; those that `machine` holds already are passed over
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
