package dev.kvorum.api.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;

/// Looks up host names so that a changed address is seen within about a second.
///
/// In Kubernetes a member keeps its name and gets another address at each start. Go caches no lookups. The JVM caches
/// an address for 30 s and a failed lookup for 10 s, and has only process-wide settings for that.
///
/// Kvorum's own processes change these settings. The client library must not. It uses the facts that host names are
/// case-insensitive and the keys of the JVM's cache are not: each second it asks with other letters in upper case.
public final class NameCache {
  private static final String SECONDS = "1";

  /// 64 spellings outlast the JVM's 30 s, and bound the entries that one name adds to the cache.
  private static final int SPELLINGS = 64;

  private static volatile boolean shortened;

  private NameCache() {}

  /// Shortens the cache of the whole process. It has an effect only before the first name is looked up.
  public static void forgetSoon() {
    Security.setProperty("networkaddress.cache.ttl", SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", SECONDS);
    shortened = true;
  }

  /// Blocks while name servers are asked.
  ///
  /// @param host a name or an address; empty for this machine
  public static InetAddress[] addressesOf(String host) throws UnknownHostException {
    if (host.endsWith(".")) { // the C library would not find such a name in the hosts file
      List<InetAddress> listed = HostsFile.ofSystem().addressesOf(host);
      if (!listed.isEmpty()) {
        return listed.toArray(InetAddress[]::new);
      }
    }
    if (shortened || host.indexOf(':') >= 0 || host.equals("localhost")) {
      return InetAddress.getAllByName(host);
    }
    try {
      return InetAddress.getAllByName(spelling(host, System.nanoTime() / 1_000_000_000));
    } catch (UnknownHostException e) {
      return InetAddress.getAllByName(host); // an application's own resolver may be case-sensitive
    }
  }

  /// `host` with the case of its first letters changed according to the low bits of `second`.
  static String spelling(String host, long second) {
    char[] letters = host.toCharArray();
    int bits = Math.floorMod(second, SPELLINGS);
    for (int i = 0; i < letters.length && bits != 0; i++) {
      if (letters[i] < 0x80 && Character.isLetter(letters[i])) {
        letters[i] = (char) (letters[i] ^ (bits & 1) << 5);
        bits >>= 1;
      }
    }
    return new String(letters);
  }
}
