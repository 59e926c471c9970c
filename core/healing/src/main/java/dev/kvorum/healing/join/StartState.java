package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.MemberStatus.Phase;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The states of a member from the beginning of its start, with all transitions between them. Each process begins in
/// [#OPENING], so a crash in any state leads there.
public enum StartState {
  /// Reads the data directory.
  OPENING(Phase.OPENING, Clients.AS_BEFORE),
  /// Asks the other members whether its data is current.
  CHECKING(Phase.CHECKING, Clients.COMMANDS),
  /// Has no data that it may use, and looks for a cluster to join or for members to create one with.
  WAITING_FOR_PEERS(Phase.CANDIDATE, Clients.COMMANDS),
  /// Keeps its data unchanged for a plan of `etcdctl cluster`.
  PLEDGED(Phase.OPENING, Clients.COMMANDS),
  /// Installs the first data of a new cluster.
  FOUNDING(null, Clients.AS_BEFORE),
  /// Sets its old data aside, and begins a log under the ID that the cluster has given it.
  JOINING(null, Clients.AS_BEFORE),
  /// Takes part in Raft.
  RUNNING(Phase.RUNNING, Clients.COMMANDS),
  /// Has data of a cluster that a successor has replaced.
  FENCED(Phase.CANDIDATE, Clients.NONE);

  /// What the client ports serve while the member is not ready.
  public enum Clients {
    NONE,
    /// With `--cluster-commands` and data, and after three election timeouts without a leader: `etcdctl cluster`.
    COMMANDS,
    /// The state passes without a wait, and the ports stay as they are.
    AS_BEFORE
  }

  /// @param durable what is on disk before the member enters `to`
  public record Transition(StartState from, StartState to, String durable) {}

  public static final List<Transition> TRANSITIONS =
      List.of(
          new Transition(OPENING, CHECKING, "the data"),
          new Transition(OPENING, RUNNING, "the data of a forced or newly founded cluster"),
          new Transition(OPENING, WAITING_FOR_PEERS, "no WAL, or the mark of damage"),
          new Transition(OPENING, PLEDGED, "the pledge"),
          new Transition(OPENING, FOUNDING, "the commit record of a successor"),
          new Transition(OPENING, FENCED, "the lineage of a successor"),
          new Transition(CHECKING, RUNNING, "the mark of an original directory"),
          new Transition(CHECKING, WAITING_FOR_PEERS, "the mark of damage, or of a demoted voter"),
          new Transition(CHECKING, OPENING, "a new lineage or pledge"),
          new Transition(WAITING_FOR_PEERS, FOUNDING, "the offered ID"),
          new Transition(WAITING_FOR_PEERS, JOINING, "the addition of the member, on a quorum"),
          new Transition(WAITING_FOR_PEERS, OPENING, "a new lineage or pledge, if any"),
          new Transition(PLEDGED, FOUNDING, "the commit record of a successor"),
          new Transition(PLEDGED, OPENING, "the end of the pledge, or another pledge"),
          new Transition(FOUNDING, RUNNING, "the WAL of an empty or automatically restored cluster"),
          new Transition(FOUNDING, OPENING, "the data and the lineage of the successor"),
          new Transition(JOINING, RUNNING, "the old data in `set-aside`, and the new WAL"),
          new Transition(RUNNING, PLEDGED, "the pledge"),
          new Transition(RUNNING, FENCED, "the lineage of a successor, unless the disk is full"),
          new Transition(FENCED, WAITING_FOR_PEERS, "the lineage of a successor"),
          new Transition(FENCED, OPENING, "a later lineage"));

  private final @Nullable Phase phase;
  private final Clients clients;

  StartState(@Nullable Phase phase, Clients clients) {
    this.phase = phase;
    this.clients = clients;
  }

  /// What the peer port reports. Null if it reports the same as in the state before.
  public @Nullable Phase phase() {
    return phase;
  }

  public Clients clients() {
    return clients;
  }

  boolean leadsTo(StartState next) {
    return TRANSITIONS.stream().anyMatch(each -> each.from() == this && each.to() == next);
  }

  /// The name in logs and on pages, such as `waiting-for-peers`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
