package dev.kvorum.sim.net;

import dev.kvorum.raft.Message;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimClock;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Who reaches whom. Each ordered pair of addresses is a link of its own, which can be cut one way. The address of a
/// member is its ID, unless its peer URL is [registered][#register].
public final class SimNetwork {
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Map<Long, SimLinks> ends = new TreeMap<>();
  private final Map<List<String>, Long> addressByUrls = new HashMap<>();
  private final Map<Long, Long> addressById = new HashMap<>();
  private final TreeSet<Pair> cuts = new TreeSet<>();
  private final TreeSet<Pair> lastingCuts = new TreeSet<>();
  private final Map<Long, Long> slow = new TreeMap<>();
  private final TreeSet<Long> silent = new TreeSet<>();
  private final TreeSet<Long> notDialling = new TreeSet<>();
  private final TreeSet<Long> losingNextDatabase = new TreeSet<>();
  private final Map<Pair, Long> lastArrival = new TreeMap<>();
  private final Map<Pair, Long> sinceNanos = new TreeMap<>();
  private Weather weather = Weather.FAIR;

  private record Pair(long from, long to) implements Comparable<Pair> {
    @Override
    public int compareTo(Pair other) {
      int byFrom = Long.compare(from, other.from);
      return byFrom != 0 ? byFrom : Long.compare(to, other.to);
    }
  }

  private Consumer<Message> witness = message -> {};
  private Consumer<SentDatabase> databaseListener = database -> {};

  public SimNetwork(Scheduler scheduler, SplittableRandom random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  /// @param witness hears of each message as it is sent, before anything happens to it
  public void onSend(Consumer<Message> witness) {
    this.witness = witness;
  }

  void sent(Message message) {
    witness.accept(message);
  }

  /// @param listener gets each database that a leader sends, and may change its bytes
  public void onDatabase(Consumer<SentDatabase> listener) {
    databaseListener = databaseListener.andThen(listener);
  }

  void sentDatabase(SentDatabase database) {
    databaseListener.accept(database);
  }

  /// Every member with these peer URLs is reached at `address`, whatever its ID is.
  public void register(List<String> peerUrls, long address) {
    addressByUrls.put(peerUrls, address);
  }

  void learn(ClusterMember member) {
    Long address = addressByUrls.get(member.peerUrlsOrNone());
    if (address != null) {
      addressById.put(member.id(), address);
    }
  }

  long addressOf(long memberId) {
    return addressById.getOrDefault(memberId, memberId);
  }

  /// 0, where no process listens, for unknown URLs.
  long addressOf(List<String> peerUrls) {
    return addressByUrls.getOrDefault(peerUrls, 0L);
  }

  public void weather(Weather now) {
    weather = now;
    scheduler.trace().event(scheduler.now(), "network", "weather " + now);
  }

  /// A member's end, for one life of it.
  public SimLinks links(SimHost host, SimClock clock, long address) {
    return new SimLinks(this, host, clock, address);
  }

  /// Nothing goes from `from` to `to` any more.
  public void cut(long from, long to) {
    cut(cuts, from, to);
  }

  /// The process at `address` opens no connection until [#heal]. Its calls fail. Raft messages pass in both directions,
  /// on the connections that the others open.
  public void blockDials(long address) {
    notDialling.add(address);
  }

  boolean canDial(long from, long to) {
    return !notDialling.contains(from) && !isCut(from, to);
  }

  /// A cut that only [#mendLastingCuts] ends, so it outlasts the other faults.
  public void cutLastingly(long from, long to) {
    cut(lastingCuts, from, to);
  }

  public void mendLastingCuts() {
    if (!lastingCuts.isEmpty()) {
      lastingCuts.clear();
      scheduler.trace().event(scheduler.now(), "network", "mends its lasting cuts", 0, 0);
    }
  }

  private void cut(TreeSet<Pair> kind, long from, long to) {
    if (kind.add(new Pair(from, to))) {
      sinceNanos.remove(new Pair(from, to));
      sinceNanos.remove(new Pair(to, from));
      scheduler.trace().event(scheduler.now(), "network", "cuts", from, to);
    }
  }

  /// `some` on one side, everybody else on the other.
  public void partition(List<Long> some, List<Long> others) {
    for (long a : some) {
      for (long b : others) {
        cut(a, b);
        cut(b, a);
      }
    }
  }

  /// All that `address` sends and is sent is late by up to `nanos`, each message by itself, until the network heals.
  public void slow(long address, long nanos) {
    slow.put(address, nanos);
    scheduler.trace().event(scheduler.now(), "network", "slows", address, nanos);
  }

  /// Connections to `address` stay open and silent until it rejoins, as behind a relay. Messages and databases for it
  /// vanish, and no sender is told of that or of the end of its process.
  public void silence(long address) {
    silent.add(address);
    scheduler.trace().event(scheduler.now(), "network", "silences", address, 0);
  }

  /// The next database for `address` goes into a connection that is silent for ever, even if the network has healed.
  public void silenceNextDatabase(long address) {
    losingNextDatabase.add(address);
  }

  /// Undoes [#silenceNextDatabase] for all members.
  public void deliverNextDatabases() {
    losingNextDatabase.clear();
  }

  boolean isSilent(long address) {
    return silent.contains(address);
  }

  /// Whether a database that is now sent to `address` vanishes.
  boolean swallowsDatabase(long address) {
    return isSilent(address) || losingNextDatabase.remove(address);
  }

  /// Everybody hears `address` again, and in time.
  public void rejoin(long address) {
    cuts.removeIf(pair -> pair.from == address || pair.to == address);
    slow.remove(address);
    silent.remove(address);
    scheduler.trace().event(scheduler.now(), "network", "has back", address, 0);
  }

  public void heal() {
    cuts.clear();
    slow.clear();
    silent.clear();
    notDialling.clear();
    scheduler.trace().event(scheduler.now(), "network", "heals", 0, 0);
  }

  public boolean isCut(long from, long to) {
    Pair pair = new Pair(from, to);
    return cuts.contains(pair) || lastingCuts.contains(pair);
  }

  /// Whether every message that no cut stops arrives, and in time.
  public boolean isReliable() {
    return !hasSlowLinks() && silent.isEmpty() && weather.lossPerMille() == 0 && weather.reorderPerMille() == 0;
  }

  public boolean hasSlowLinks() {
    return !slow.isEmpty();
  }

  Scheduler scheduler() {
    return scheduler;
  }

  SplittableRandom random() {
    return random;
  }

  void add(long address, SimLinks end) {
    ends.put(address, end);
    sinceNanos.keySet().removeIf(pair -> pair.from() == address || pair.to() == address);
  }

  void remove(long address, SimLinks end) {
    ends.remove(address, end);
  }

  /// The end of a member that is up; null when it is not.
  @Nullable SimLinks end(long address) {
    SimLinks end = ends.get(address);
    return end != null && end.isUp() ? end : null;
  }

  /// Like [#end], but also of a process whose member is still starting.
  @Nullable SimLinks listener(long address) {
    SimLinks end = ends.get(address);
    return end != null && end.isListening() ? end : null;
  }

  /// Whether both know each other, live, and nothing is cut between them.
  boolean connects(long a, long b) {
    return end(a) != null && end(b) != null && !isCut(a, b) && !isCut(b, a) && !isSilent(a) && !isSilent(b);
  }

  /// Since when the two have been in reach, in the world's time, or -1 when they are not.
  long since(long a, long b) {
    Pair pair = new Pair(a, b);
    if (!connects(a, b)) {
      sinceNanos.remove(pair);
      return -1;
    }
    return sinceNanos.computeIfAbsent(pair, first -> scheduler.now());
  }

  /// The process of `member` has ended, and its machine goes on: those in reach notice, as the weather has it.
  public void ended(long member) {
    if (isSilent(addressOf(member))) {
      return;
    }
    for (SimLinks other : List.copyOf(ends.values())) {
      if (random.nextInt(1_000) >= weather.lossPerMille()) {
        scheduler.after(delay(), () -> other.foundEnded(member));
      }
    }
  }

  long delay() {
    return 1_000 + random.nextLong(2 * weather.delayNanos());
  }

  /// What becomes of one message from `from` to `to`: when its copies arrive. Empty when it is lost.
  ///
  /// @param mayRepeat false for what no link may deliver twice: a forwarded proposal would be applied twice
  List<Long> arrivals(long from, long to, boolean mayRepeat) {
    List<Long> delays = new ArrayList<>();
    if (isCut(from, to) || isSilent(to) || random.nextInt(1_000) < weather.lossPerMille()) {
      return delays;
    }
    boolean late = random.nextInt(1_000) < weather.reorderPerMille();
    Pair pair = new Pair(from, to);
    long now = scheduler.now();
    long arrival = now + delay();
    long lateNanos = Math.max(slow.getOrDefault(from, 0L), slow.getOrDefault(to, 0L));
    if (late || lateNanos > 0) {
      arrival += random.nextLong(Math.max(lateNanos, weather.lateNanos()) + 1);
    } else {
      arrival = Math.max(arrival, lastArrival.getOrDefault(pair, 0L) + 1);
      lastArrival.put(pair, arrival);
    }
    delays.add(arrival - now);
    if (random.nextInt(1_000) < weather.repeatPerMille() && mayRepeat) {
      delays.add(arrival - now + random.nextLong(weather.lateNanos() + 1_000));
    }
    return delays;
  }
}
