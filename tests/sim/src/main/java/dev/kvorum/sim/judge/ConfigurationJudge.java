package dev.kvorum.sim.judge;

import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.ApplyOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// Checks each member's Raft configuration against the sequence of configurations in the log. A member may skip some,
/// as with a snapshot, but never goes back until it restarts.
public final class ConfigurationJudge {
  private final BiConsumer<String, String> found;
  private final List<ConfState> configurations = new ArrayList<>();
  private final boolean areFoundersDrawn;
  private long newestIndex;

  /// By member: the position in that sequence that it has reached since its start.
  private final Map<String, Integer> reached = new HashMap<>();

  /// @param found receives the violated property and the details
  /// @param founders the initial voters; empty if the first member to start reports them
  public ConfigurationJudge(BiConsumer<String, String> found, List<Long> founders) {
    this.found = found;
    this.areFoundersDrawn = founders.isEmpty();
    configurations.add(configuration(new TreeSet<>(founders), new TreeSet<>()));
  }

  private static ConfState configuration(TreeSet<Long> voters, TreeSet<Long> learners) {
    return ConfState.of(List.copyOf(voters), List.copyOf(learners));
  }

  public ConfState newest() {
    return configurations.getLast();
  }

  /// Some member has applied `entry`, the first to do so or not.
  public void applied(Entry entry, ApplyOutcome outcome) {
    if (entry.type() != EntryType.CONF_CHANGE || entry.index() <= newestIndex) {
      return;
    }
    newestIndex = entry.index();
    if (outcome.refusal() == null) {
      ConfState next = after(configurations.getLast(), ConfChangeCodec.decodeV1(entry.data()));
      if (!next.equals(configurations.getLast())) {
        configurations.add(next);
      }
    }
  }

  private static ConfState after(ConfState before, ConfChange.V1 change) {
    TreeSet<Long> voters = new TreeSet<>(before.voters());
    TreeSet<Long> learners = new TreeSet<>(before.learners());
    long member = change.nodeId();
    if (change.type() != ConfChange.Type.UPDATE_NODE) {
      voters.remove(member);
      learners.remove(member);
    }
    switch (change.type()) {
      case ADD_NODE -> voters.add(member);
      case ADD_LEARNER_NODE -> learners.add(member);
      case REMOVE_NODE, UPDATE_NODE -> {}
    }
    return configuration(voters, learners);
  }

  /// `member` starts, possibly with an older configuration than before.
  public void starts(String member) {
    reached.remove(member);
  }

  /// `member`'s Raft uses `now` from now on.
  public void goesBy(String member, ConfState now) {
    int before = reached.getOrDefault(member, 0);
    ConfState same = configuration(new TreeSet<>(now.voters()), new TreeSet<>(now.learners()));
    // A founder that loses power before it has applied anything may found the cluster again, with other IDs.
    if (areFoundersDrawn && newestIndex == 0 && !same.voters().isEmpty()) {
      configurations.set(0, same);
    }
    boolean founding =
        before == 0 && same.learners().isEmpty() && configurations.getFirst().voters().containsAll(same.voters());
    if (founding) {
      return; // an added member learns of the founders one by one
    }
    for (int at = before; at < configurations.size(); at++) {
      if (configurations.get(at).equals(same)) {
        reached.put(member, at);
        return;
      }
    }
    found.accept(
        "raft goes by the membership",
        "%s's raft goes by %s after %s; the log has come to %s".formatted(
            member, same, configurations.get(before), configurations.getLast()));
  }
}
