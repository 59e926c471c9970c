package dev.kvorum.member.access;

import dev.kvorum.env.Clock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Tokens that every member remembers: drawn by the one that was asked, told to all through the log, and good
/// everywhere as long as they are used. A member that was restarted has forgotten them, and clients sign in again.
///
/// The apply loop puts them here; any thread asks for them.
public final class SimpleTokens {
  private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final int LENGTH = 16;

  /// What was drawn, and the index before the one that the entry has in the log.
  private static final Pattern FORM = Pattern.compile("[^.]*\\.([0-9]{1,18})");

  private final Clock clock;
  private final long lifeNanos;
  private final ConcurrentHashMap<String, Holder> holders = new ConcurrentHashMap<>();
  /// How many were alive when the expired ones last went.
  private int sweptTo;

  private record Holder(String user, AtomicLong endNanos) {}

  /// @param lifeNanos since the last use
  public SimpleTokens(Clock clock, long lifeNanos) {
    this.clock = clock;
    this.lifeNanos = lifeNanos;
  }

  /// The part of a token that is drawn.
  public static String draw(RandomGenerator secrets) {
    StringBuilder drawn = new StringBuilder(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      drawn.append(LETTERS.charAt(secrets.nextInt(LETTERS.length())));
    }
    return drawn.toString();
  }

  // ---- Apply loop ----

  /// Expired ones go whenever their number has doubled, so that a log-in costs the same however many there are.
  ///
  /// One of which nothing was drawn is for nobody: a member that signs its tokens asked for it, and everybody could
  /// guess it.
  public void add(String user, String token) {
    if (token.startsWith(".")) {
      return;
    }
    long now = clock.nanos();
    if (holders.size() >= 2 * sweptTo) {
      holders.values().removeIf(holder -> now - holder.endNanos().get() >= 0);
      sweptTo = holders.size();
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

  /// Whose token that is, which it stays for another while; null when it is nobody's, or expired.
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
