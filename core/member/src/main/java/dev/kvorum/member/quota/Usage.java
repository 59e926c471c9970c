package dev.kvorum.member.quota;

/// Keys and bytes, as one quota counts them. A difference can be negative.
public record Usage(long keys, long bytes) {
  public static final Usage NONE = new Usage(0, 0);

  Usage plus(Usage other) {
    return new Usage(keys + other.keys, bytes + other.bytes);
  }

  Usage minus(Usage other) {
    return new Usage(keys - other.keys, bytes - other.bytes);
  }

  Usage max(Usage other) {
    return new Usage(Math.max(keys, other.keys), Math.max(bytes, other.bytes));
  }
}
