package dev.kvorum.raft;

/// The state that must survive a restart: the term, the vote in that term (0 for none), and the commit index.
public record HardState(long term, long vote, long commit) {
  public static final HardState EMPTY = new HardState(0, 0, 0);

  public boolean isEmpty() {
    return term == 0 && vote == 0 && commit == 0;
  }
}
