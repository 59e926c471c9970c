package dev.kvorum.api.doctor;

import java.util.List;

/// The quotas by prefix of one member.
///
/// @param settings equal on two members if they have the same quotas, and empty if the member has none
/// @param visible the quotas that the user may see
/// @param fileError why the member cannot reload its file, or the empty string
public record QuotaFacts(String settings, List<Quota> visible, String fileError) {
  public static final QuotaFacts NONE = new QuotaFacts("", List.of(), "");

  /// @param prefix printable
  /// @param bytesMax negative for no limit
  /// @param keysMax negative for no limit
  /// @param isRefusing whether it has refused a write in the last minute
  public record Quota(
      String prefix, long bytes, long bytesMax, long keys, long keysMax, boolean countsHistory, boolean isWarnOnly,
      boolean isRefusing) {

    /// Of the limit that is nearer.
    public long percent() {
      return Math.max(percentOf(bytes, bytesMax), percentOf(keys, keysMax));
    }

    boolean isNearerInKeys() {
      return percentOf(keys, keysMax) > percentOf(bytes, bytesMax);
    }

    /// -1 without a limit. A limit of 0 is always reached.
    private static long percentOf(long used, long max) {
      if (max <= 0) {
        return max == 0 ? 100 : -1;
      }
      return 100 * used / max;
    }
  }
}
