package dev.kvorum.sim.net;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Cancellable;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.SimClock;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.wal.SnapStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One process's end of the network. It dies with the process.
public final class SimLinks implements PeerLinks {
  private static final int CHUNK_BYTES = 32 << 10;
  private static final int DATABASE_BREAKS_PER_MILLE = 100;
  /// How many databases arrive though their sender believes that they have not.
  private static final int DATABASE_UNHEARD_PER_MILLE = 250;

  private static final long UNHEARD_LATE_NANOS = 1_000_000_000;

  private final SimNetwork network;
  private final Scheduler scheduler;
  private final SimHost host;
  private final SimClock clock;
  /// The address of this process.
  private final long self;
  /// Databases sent whose fate is not known yet.
  private final List<Message> pending = new ArrayList<>();
  /// Of databases that came whole, and of which the member has not been told.
  private final List<Message> heldBack = new ArrayList<>();
  private final List<Message> unflushed = new ArrayList<>();
  private @Nullable PeerService local;
  /// Answers calls until the member runs; null unless the member starts automatically.
  private @Nullable PeerApi starting;
  private boolean stopped;
  private boolean fair;

  SimLinks(SimNetwork network, SimHost host, SimClock clock, long address) {
    this.network = network;
    this.scheduler = network.scheduler();
    this.host = host;
    this.clock = clock;
    this.self = address;
  }

  /// From now on no database breaks off on its way by itself.
  public void beFair() {
    fair = true;
  }

  boolean isUp() {
    return local != null && isListening();
  }

  boolean isListening() {
    return !stopped && host.isAlive();
  }

  /// The links of this process before its member runs.
  public StartupLinks startup() {
    return new SimStartupLinks(network, this, clock);
  }

  void listen(PeerApi api) {
    starting = api;
    network.add(self, this);
  }

  /// Null unless the process at the member's address runs that member, in the same cluster.
  private @Nullable SimLinks endOf(long member) {
    SimLinks end = network.end(network.addressOf(member));
    return end != null && end.service().memberId() == member && isSameCluster(end) ? end : null;
  }

  private boolean isSameCluster(SimLinks other) {
    return other.service().clusterId() == service().clusterId();
  }

  private PeerService service() {
    return java.util.Objects.requireNonNull(local);
  }

  @Override
  public void start(PeerService service) {
    local = service;
    network.add(self, this);
  }

  @Override
  public void members(MembershipView view) {
    view.members().forEach(network::learn);
  }

  @Override
  public void send(Message message) {
    network.sent(message);
    long to = network.addressOf(message.to());
    if (network.isSilent(to)) {
      trace("sends into a silent connection", message);
      return;
    }
    if (endOf(message.to()) == null || network.isCut(self, to)) {
      trace("has nobody to send to", message);
      if (network.random().nextInt(4) == 0) {
        scheduler.after(network.delay(), () -> ifUp(() -> service().unreachable(message.to())));
      }
      return;
    }
    trace("sends", message);
    List<Long> arrivals = network.arrivals(self, to, !(message instanceof Message.Propose));
    for (long delay : arrivals) {
      scheduler.after(delay, () -> deliver(message));
    }
  }

  @Override
  public void enqueue(Message message) {
    unflushed.add(message);
  }

  @Override
  public void flush() {
    unflushed.forEach(this::send);
    unflushed.clear();
  }

  @Override
  public void tell(long member, Bytes note) {
    long to = network.addressOf(member);
    if (network.isSilent(to) || endOf(member) == null || network.isCut(self, to)) {
      return;
    }
    for (long delay : network.arrivals(self, to, true)) {
      scheduler.after(delay, () -> deliver(member, note));
    }
  }

  private void deliver(long member, Bytes note) {
    SimLinks end = endOf(member);
    if (end != null && !network.isCut(self, end.self)) {
      end.service().told(note);
    }
  }

  private void deliver(Message message) {
    SimLinks end = endOf(message.to());
    if (end != null && !network.isCut(self, end.self)) {
      end.trace("receives", message);
      end.service().receive(message);
    }
  }

  void foundEnded(long member) {
    long address = network.addressOf(member);
    if (network.listener(address) == null && !network.isCut(self, address) && !network.isCut(address, self)) {
      ifUp(() -> service().ended(member));
    }
  }

  private void trace(String what, Message message) {
    scheduler.trace().event(scheduler.now(), host.name(), what + " " + message.type(), message.from(), message.to());
    if (scheduler.trace().isTold()) {
      scheduler.trace().aside(scheduler.now(), host.name(), message.toString());
    }
  }

  private void ifUp(Runnable action) {
    if (isUp()) {
      action.run();
    }
  }

  // ---- Databases

  @Override
  public SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
    Transfer transfer = new Transfer(message);
    pending.add(message);
    scheduler.spawn(
        host,
        host.name() + "/snapshot",
        () -> {
          ByteArrayOutputStream content = new ByteArrayOutputStream();
          String digest = database.digest();
          try (database) {
            ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
            while (database.read(chunk.clear()) >= 0) {
              content.write(chunk.array(), 0, chunk.position());
            }
          } catch (IOException e) {
            trace("cannot read its database", message);
            sent(message, false);
            return;
          }
          trace("sends its database", message);
          SentDatabase sent = new SentDatabase(message, content.toByteArray(), digest);
          network.sentDatabase(sent);
          transfer.database = sent;
          scheduler.after(network.delay(), () -> arrive(transfer, chunksOf(sent.bytes())));
        });
    return transfer;
  }

  private static List<byte[]> chunksOf(byte[] bytes) {
    List<byte[]> chunks = new ArrayList<>();
    for (int at = 0; at < bytes.length; at += CHUNK_BYTES) {
      chunks.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + CHUNK_BYTES)));
    }
    return chunks;
  }

  /// A canceled transfer is not reported, but may still arrive.
  private final class Transfer implements SnapshotTransfer {
    private final Message.InstallSnapshot message;
    private @Nullable SentDatabase database;
    private long sentBytes;

    Transfer(Message.InstallSnapshot message) {
      this.message = message;
    }

    @Override
    public long sentBytes() {
      return sentBytes;
    }

    @Override
    public void cancel() {
      vanish(message);
    }
  }

  private void arrive(Transfer transfer, List<byte[]> chunks) {
    Message.InstallSnapshot message = transfer.message;
    if (network.swallowsDatabase(network.addressOf(message.to()))) {
      vanish(message);
      return;
    }
    SimLinks end = endOf(message.to());
    if (end == null || !network.connects(self, end.self)) {
      sent(message, false);
      return;
    }
    int breaksAt =
        !fair && network.random().nextInt(1_000) < DATABASE_BREAKS_PER_MILLE
            ? network.random().nextInt(chunks.size() + 1)
            : Integer.MAX_VALUE;
    boolean unheard = !fair && network.random().nextInt(1_000) < DATABASE_UNHEARD_PER_MILLE;
    boolean held = unheard && network.random().nextBoolean();
    if (unheard) {
      sent(message, false);
    }
    scheduler.spawn(
        end.host,
        end.host.name() + "/receive",
        () -> {
          if (unheard && !held) {
            scheduler.sleep(network.random().nextLong(UNHEARD_LATE_NANOS));
          }
          boolean kept = end.receive(transfer, chunks, breaksAt, () -> isUp() && network.connects(self, end.self));
          end.trace(kept ? "has received a database" : "has lost a database on its way", message);
          if (kept && held) {
            end.holdBack(message);
          } else if (kept) {
            end.letIn(message);
          }
          sent(message, kept);
        });
    watchOver(message, end);
  }

  /// The database is there whole, but whoever is to tell its member so is slow: until the next has come as well, perhaps.
  private void holdBack(Message.InstallSnapshot message) {
    heldBack.add(message);
    scheduler.spawn(
        host,
        host.name() + "/late",
        () -> {
          scheduler.sleep(2 * UNHEARD_LATE_NANOS);
          if (heldBack.removeIf(one -> one == message)) {
            service().receive(message);
          }
        });
  }

  /// What was held back comes first, and has begun to take its place when the next comes, perhaps.
  private void letIn(Message.InstallSnapshot message) {
    if (!heldBack.isEmpty()) {
      heldBack.forEach(service()::receive);
      heldBack.clear();
      scheduler.sleep(network.random().nextLong(1L << 16 + network.random().nextInt(11)));
    }
    service().receive(message);
  }

  /// A receiver that dies answers nothing; its sender notices.
  private void watchOver(Message.InstallSnapshot message, SimLinks end) {
    scheduler.after(
        200_000_000,
        () -> {
          if (pending.stream().anyMatch(one -> one == message)) {
            if (end.isUp()) {
              watchOver(message, end);
            } else {
              sent(message, false);
            }
          }
        });
  }

  private boolean receive(
      Transfer transfer, List<byte[]> chunks, int breaksAt, java.util.function.BooleanSupplier connected) {
    try (SnapStore.Receipt receipt = service().receiveDatabase(transfer.message.snapshot().index())) {
      int number = 0;
      for (byte[] chunk : chunks) {
        scheduler.sleep(network.delay() / 4);
        if (number++ >= breaksAt || !connected.getAsBoolean()) {
          return false;
        }
        receipt.write(ByteBuffer.wrap(chunk));
        transfer.sentBytes += chunk.length;
      }
      if (number >= breaksAt) {
        return false;
      }
      SentDatabase database = Objects.requireNonNull(transfer.database);
      receipt.verify(database::verify);
      receipt.keep();
      database.accepted();
      return true;
    } catch (IOException e) {
      scheduler.trace().event(scheduler.now(), host.name(), "cannot keep a database: " + e);
      return false;
    }
  }

  /// The sender never hears how the transfer ended.
  private void vanish(Message.InstallSnapshot message) {
    if (pending.removeIf(one -> one == message)) {
      trace("hears no more of its database", message);
    }
  }

  private void sent(Message.InstallSnapshot message, boolean success) {
    if (network.isSilent(network.addressOf(message.to()))) {
      vanish(message);
      return;
    }
    scheduler.after(
        network.delay(),
        () -> {
          if (pending.removeIf(one -> one == message)) {
            ifUp(() -> service().snapshotSent(message.to(), success));
          }
        });
  }

  // ---- Reach, and calls

  @Override
  public long activeSinceNanos(long member) {
    long since = endOf(member) == null ? -1 : network.since(self, network.addressOf(member));
    return since < 0 ? INACTIVE : clock.nanosAt(since);
  }

  @Override
  public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    askAt(network.addressOf(member), question, timeoutNanos, reply);
  }

  <A> void askAt(long address, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    Once<A> once = new Once<>(reply);
    once.timeout =
        scheduler.after(
            clock.simulated(timeoutNanos),
            () -> ifListening(() -> once.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "no answer in time"))));
    if (!network.isSilent(address) && (network.listener(address) == null || !network.canDial(self, address))) {
      scheduler.after(
          network.delay(),
          () -> ifListening(() -> once.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "out of reach"))));
      return;
    }
    for (long delay : network.arrivals(self, address, false)) {
      scheduler.after(delay, () -> put(address, question, once));
    }
  }

  private void ifListening(Runnable action) {
    if (isListening()) {
      action.run();
    }
  }

  private <A> void put(long address, PeerQuestion<A> question, Once<A> once) {
    SimLinks end = network.listener(address);
    if (end == null || network.isCut(self, address)) {
      return;
    }
    // The real transport tells a removed member when it connects. Without self-healing, the operator stops it.
    if (starting != null && isUp() && end.isUp() && end.service().isRemoved(service().memberId())) {
      end.comeBack(this, service()::removed);
    }
    question.ask(
        end.isUp() ? end.service() : java.util.Objects.requireNonNull(end.starting),
        new Reply<>() {
          @Override
          public void complete(A answer) {
            end.comeBack(SimLinks.this, () -> once.complete(answer));
          }

          @Override
          public void refuse(EtcdException why) {
            end.comeBack(SimLinks.this, () -> once.refuse(why));
          }
        });
  }

  private void comeBack(SimLinks to, Runnable answer) {
    network.arrivals(self, to.self, false).forEach(delay -> scheduler.after(delay, () -> to.ifListening(answer)));
  }

  /// The first answer counts.
  private static final class Once<A> implements Reply<A> {
    private final Reply<A> reply;
    private boolean answered;
    private @Nullable Cancellable timeout;

    Once(Reply<A> reply) {
      this.reply = reply;
    }

    private boolean isFirst() {
      boolean first = !answered;
      answered = true;
      if (timeout != null) {
        timeout.cancel();
      }
      return first;
    }

    @Override
    public void complete(A answer) {
      if (isFirst()) {
        reply.complete(answer);
      }
    }

    @Override
    public void refuse(EtcdException why) {
      if (isFirst()) {
        reply.refuse(why);
      }
    }
  }

  @Override
  public void stop() {
    stopped = true;
    network.remove(self, this);
  }
}
