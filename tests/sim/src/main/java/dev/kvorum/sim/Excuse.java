package dev.kvorum.sim;

/// Each case in which a judge skips a check or accepts a violation. The last line of a batch counts the runs with each.
public enum Excuse {
  /// The faults have left the right value with no majority of independent witnesses. An operator repairs the members,
  /// and the run goes on.
  TIE("tie left to an operator"),

  /// The simulator has damaged a member's files or disk, so its database is not compared at its start.
  DAMAGED_DATABASE("damaged database not compared"),

  /// A quarantined member may have read a damaged value. The results of its entries are not compared.
  QUARANTINED_RESULTS("results in quarantine not compared"),

  /// A member has halted on a page that the simulator has damaged.
  HALT_ON_DAMAGE("halt on a damaged page"),

  /// A read or a snapshot has a value that the simulator has changed under valid checksums, and that no comparison has
  /// found yet. The rest of a snapshot is checked.
  CHANGED_VALUE("changed value served before it is found"),

  /// A member has got an old copy of its files, and may vote again in a later term in which it was a candidate and
  /// lost. No other member need have heard of that candidacy.
  LOST_CANDIDACY("lost candidacy forgotten by an old copy"),

  /// The backup of a member with damaged files or a failing disk reports a failure.
  BACKUP_FAILURE("backup failure on a damaged member"),

  /// The backup has recorded a gap, because its writer has started or has installed a snapshot after the missing
  /// entries, or because these may have overflowed its buffer.
  BACKUP_GAP("gap in the backup"),

  /// A member has begun another history, because it ran on copied files, or knew of no history and could recognize
  /// none. Only the last leader's history is restored.
  SECOND_HISTORY("second backup history");

  private final String label;

  Excuse(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }
}
