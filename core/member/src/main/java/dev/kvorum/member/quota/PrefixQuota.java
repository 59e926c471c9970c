package dev.kvorum.member.quota;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.KeySums;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// The limits of the keys that begin with `prefix`.
///
/// @param bytesMax of keys and values, or [#NO_LIMIT]
/// @param keysMax or [#NO_LIMIT]
/// @param countsHistory whether older revisions and deletions count towards `bytesMax` until they are compacted
/// @param isWarnOnly whether writes beyond the limits are accepted
public record PrefixQuota(Bytes prefix, long bytesMax, long keysMax, boolean countsHistory, boolean isWarnOnly) {
  public static final long NO_LIMIT = -1;

  /// The prefix as text. A backslash, and each byte that is not part of a printable character, is written as `\xNN`,
  /// so that different prefixes have different labels.
  public String label() {
    String text = prefix.toUtf8();
    boolean isUtf8 = Bytes.utf8(text).equals(prefix);
    StringBuilder label = new StringBuilder();
    for (char c : (isUtf8 ? text : new String(prefix.array(), StandardCharsets.ISO_8859_1)).toCharArray()) {
      if (c != '\\' && !Character.isISOControl(c) && (isUtf8 || c < 0x80)) {
        label.append(c);
      } else {
        byte[] bytes = isUtf8 ? Bytes.utf8(String.valueOf(c)).array() : new byte[] {(byte) c};
        label.append(HexFormat.of().withPrefix("\\x").formatHex(bytes));
      }
    }
    return label.toString();
  }

  /// The part of `sums` that counts.
  Usage usageOf(KeySums sums) {
    return new Usage(sums.keys(), countsHistory ? sums.bytes() : sums.liveBytes());
  }

  EtcdException keysRefusal() {
    return refusal(keysMax + (keysMax == 1 ? " key" : " keys"));
  }

  EtcdException bytesRefusal() {
    return refusal(bytesMax + (countsHistory ? " bytes, history included" : " bytes"));
  }

  /// Clients repeat `UNAVAILABLE`. They take `RESOURCE_EXHAUSTED` for overload or for the `NOSPACE` alarm, after which
  /// a write may have been stored, and the gateway turns it into status 429, which HTTP clients repeat. The text does
  /// not tell the usage, because the caller may not be allowed to read the prefix.
  private EtcdException refusal(String limit) {
    return EtcdException.of(
        GrpcCode.FAILED_PRECONDITION, "etcdserver: quota exceeded: prefix \"" + label() + "\" is limited to " + limit);
  }
}
