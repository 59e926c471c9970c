package dev.kvorum.bolt;

/// Two sums over the checksums of a set of pages. A commit updates them for the pages that it writes and frees.
///
/// @param sum of the checksums
/// @param weightedSum of each checksum times its page ID
record PageDigest(long sum, long weightedSum) {
  static final PageDigest EMPTY = new PageDigest(0, 0);

  PageDigest plus(long id, int checksum) {
    return new PageDigest(sum + checksum, weightedSum + id * checksum);
  }

  PageDigest minus(long id, int checksum) {
    return new PageDigest(sum - checksum, weightedSum - id * checksum);
  }

  /// If exactly one page differs, the quotient of the two differences is its ID. Otherwise returns -1.
  long differingPage(PageDigest other) {
    long difference = sum - other.sum;
    long weighted = weightedSum - other.weightedSum;
    return difference != 0 && weighted % difference == 0 ? weighted / difference : -1;
  }

  /// The form in which members send it to each other.
  String text() {
    return Long.toHexString(sum) + "-" + Long.toHexString(weightedSum);
  }
}
