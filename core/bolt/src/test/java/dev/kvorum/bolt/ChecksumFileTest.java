package dev.kvorum.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecksumFileTest {
  /// The power has failed before the pending state was saved as the current one.
  @ParameterizedTest
  @CsvSource({"42, 2, true", "0, 2, true", "39, 2, true", "41, 1, true", "99, 1, true", "41, 2, false", "99, 2, false"})
  void aChangedPendingStateIsDamageUnlessAnotherProgramCanHaveWrittenIt(long version, int pages, boolean isDamage) {
    StateChecksum pending = state(8, 42, digest(100, 200));
    StateChecksum found = state(8, version, digest(111, pages == 1 ? 200 : 213));

    for (boolean isReplaced : new boolean[] {false, true}) {
      ChecksumFile.Saved saved = new ChecksumFile.Saved(state(7, 40, digest(1, 2)), pending, isReplaced, false);
      assertThat(saved.expectedFor(found)).isEqualTo(isDamage ? pending : null);
    }
  }

  private static PageDigest digest(int firstChecksum, int secondChecksum) {
    return PageDigest.EMPTY.plus(3, firstChecksum).plus(4, secondChecksum);
  }

  private static StateChecksum state(long txid, long version, PageDigest digest) {
    return new StateChecksum(txid, 4, 9, 5, version, digest, StateChecksum.UNDAMAGED);
  }
}
