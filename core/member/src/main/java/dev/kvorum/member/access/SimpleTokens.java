package dev.kvorum.member.access;

import dev.kvorum.env.Clock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// etcd's simple tokens. The member that handles the login generates the token, and the log carries it to all members.
/// It stays valid while it is used. A restarted member has lost its tokens, so clients log in again.
///
/// The apply loop adds tokens; any thread looks them up.
public final class SimpleTokens {
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int LENGTH = 16;

  /// The random part, and the log index before that of the login entry.
  private static final Pattern FORM = Pattern.compile("[^.]*\\.([0-9]{1,18})");

  private final Clock clock;
  private final long lifeNanos;
  private final ConcurrentHashMap<String, Holder> holders = new ConcurrentHashMap<>();
  /// The number of tokens after the last removal of expired ones.
  private int sweptTo;
  private long sweptAtNanos;

  private record Holder(String user, AtomicLong endNanos) {}

  /// @param lifeNanos since the last use
  public SimpleTokens(Clock clock, long lifeNanos) {
    this.clock = clock;
    this.lifeNanos = lifeNanos;
    this.sweptAtNanos = clock.nanos();
  }

  /// Generates the random part of a token.
  public static String draw(RandomGenerator secrets) {
    StringBuilder drawn = new StringBuilder(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      drawn.append(LETTERS.charAt(secrets.nextInt(LETTERS.length())));
    }
    return drawn.toString();
  }

  // ---- Apply loop ----

  /// Expired tokens are removed whenever the number of tokens has doubled or a lifetime has passed, so a login takes
  /// constant amortized time.
  ///
  /// A token without a random part is ignored: it comes from a member that uses JWT, and it is easy to guess.
  public void add(String user, String token) {
    if (token.startsWith(".")) {
      return;
    }
    long now = clock.nanos();
    if (holders.size() >= 2 * sweptTo || now - sweptAtNanos >= lifeNanos) {
      holders.values().removeIf(holder -> now - holder.endNanos().get() >= 0);
      sweptTo = holders.size();
      sweptAtNanos = now;
    }
    holders.put(token, new Holder(user, new AtomicLong(now + lifeNanos)));
  }

  public void removeAllOf(String user) {
    holders.values().removeIf(holder -> holder.user().equals(user));
  }

  public void clear() {
    holders.clear();
  }

  // ---- Any thread ----

  /// Includes the expired tokens that are not removed yet.
  int size() {
    return holders.size();
  }

  /// Returns the token's user and extends its lifetime. Returns null for an unknown or expired token.
  @Nullable String userOf(String token) {
    Holder holder = holders.get(token);
    long now = clock.nanos();
    if (holder == null || now - holder.endNanos().get() >= 0) {
      return null;
    }
    holder.endNanos().set(now + lifeNanos);
    return holder.user();
  }

  /// Whether an unknown token may have been given by an entry that is not applied here yet.
  static boolean mayBeToCome(String token, long appliedIndex) {
    Matcher form = FORM.matcher(token);
    return form.matches() && Long.parseLong(form.group(1)) + 1 > appliedIndex;
  }
}
