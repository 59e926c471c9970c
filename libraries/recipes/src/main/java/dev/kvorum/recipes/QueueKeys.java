package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import java.util.regex.Pattern;

/// The keys of a [WorkQueue]. For the queue `app/jobs`, an item is `app/jobs/ID`, where the ID is a Unix time in
/// nanoseconds, as in Go's queue. The claim of that item is `app/__claims.jobs/ID`: Go's consumers take every key that
/// begins with `app/jobs`, and a user's rights usually cover `app/`.
final class QueueKeys {
  /// Leaves room below the largest `long`.
  static final long ID_MAX = 8_999_999_999_999_999_999L;

  private static final int ID_DIGITS = 19;
  private static final Pattern ID = Pattern.compile("[0-8][0-9]{18}");

  private final String itemPrefix;
  private final String claimPrefix;

  QueueKeys(String name) {
    int lastPart = Names.require(name, "the name of the queue").lastIndexOf('/') + 1;
    this.itemPrefix = name + "/";
    this.claimPrefix = name.substring(0, lastPart) + "__claims." + name.substring(lastPart) + "/";
    if (lastPart == name.length() || name.startsWith("_", lastPart)) {
      throw new IllegalArgumentException(
          "the name of a queue must not end with a slash, and its last part must not begin with _: " + name);
    }
  }

  KeyRange items() {
    return KeyRange.prefix(itemPrefix);
  }

  KeyRange itemsFrom(long id) {
    return KeyRange.between(item(id), Bytes.of(itemPrefix + "9"));
  }

  KeyRange claims() {
    return KeyRange.prefix(claimPrefix);
  }

  Bytes item(long id) {
    String digits = Long.toString(id);
    return Bytes.of(itemPrefix + "0".repeat(ID_DIGITS - digits.length()) + digits);
  }

  Bytes claimOf(KeyValue item) {
    return Bytes.of(claimPrefix + suffix(item));
  }

  boolean isItem(KeyValue found) {
    return ID.matcher(suffix(found)).matches();
  }

  long idOf(KeyValue item) {
    return Long.parseLong(suffix(item));
  }

  private String suffix(KeyValue found) {
    return found.key().text().substring(itemPrefix.length());
  }
}
