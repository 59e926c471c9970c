package dev.kvorum.raft.quorum;

/// Where an election stands.
public enum VoteResult {
  /// Undecided: the missing votes can still change the result.
  PENDING("VotePending"),
  /// A quorum said no, or so many that yes is out of reach.
  LOST("VoteLost"),
  WON("VoteWon");

  private final String etcdName;

  VoteResult(String etcdName) {
    this.etcdName = etcdName;
  }

  @Override
  public String toString() {
    return etcdName;
  }
}
