package dev.kvorum.env;

/// Byte counts for people, in steps of 1000: `20 kB`, `2.1 GB`.
public final class ByteSize {
  private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

  private ByteSize() {}

  /// One decimal below ten of a unit, none above; a half goes to the even neighbour.
  public static String text(long bytes) {
    if (bytes < 10) {
      return bytes + " B";
    }
    int unit = (int) Math.floor(Math.log(bytes) / Math.log(1000));
    long tenths = (long) Math.floor(bytes / Math.pow(1000, unit) * 10 + 0.5);
    return (tenths < 100 ? tenths / 10 + "." + tenths % 10 : (long) Math.rint(tenths / 10.0)) + " " + UNITS[unit];
  }
}
