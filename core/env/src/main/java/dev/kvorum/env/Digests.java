package dev.kvorum.env;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The hash functions that every JDK has.
public final class Digests {
  private Digests() {}

  public static MessageDigest sha1() {
    return named("SHA-1");
  }

  public static MessageDigest sha256() {
    return named("SHA-256");
  }

  private static MessageDigest named(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw Invariant.unreachable("every JDK has " + algorithm);
    }
  }
}
