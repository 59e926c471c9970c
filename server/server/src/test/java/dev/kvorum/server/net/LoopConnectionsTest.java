package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryGate;
import dev.kvorum.member.request.MemoryPlan.Part;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which connections are closed when memory is short.
class LoopConnectionsTest {
  private final MemoryBudget memory = new MemoryBudget(16 << 20);
  private final long limit = memory.share(Part.CONNECTION_BUFFERS);
  private final EmbeddedChannel clock = new EmbeddedChannel();
  private LoopConnections loop;
  private int lastPort;

  private final class Client implements MemoryHolder {
    final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), ++lastPort);
    final EmbeddedChannel channel =
        new EmbeddedChannel() {
          @Override
          protected SocketAddress remoteAddress0() {
            return address;
          }
        };
    long bytes;
    private long unreadBytes;

    Client(long heldBytes) {
      ConnectionMemory measured = new ConnectionMemory(channel, loop);
      channel.pipeline().addFirst(measured);
      ConnectionMemory.add(channel, this);
      loop.add(measured);
      channel.closeFuture().addListener(closed -> loop.remove(measured));
      bytes = heldBytes;
      send(1);
    }

    void leaveUnread(long count) {
      unreadBytes = count;
    }

    @Override
    public long waitingBytes() {
      return bytes + unreadBytes;
    }

    void send(long count) {
      channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[(int) count]));
    }

    @Override
    public long bufferedBytes() {
      return bytes;
    }
  }

  @BeforeEach
  void freezeTime() {
    clock.freezeTime();
    loop = new LoopConnections(clock.eventLoop(), memory, 1);
  }

  private void check() {
    clock.advanceTimeBy(LoopConnections.CHECK_NANOS, TimeUnit.NANOSECONDS);
    clock.runPendingTasks();
  }

  private static List<Boolean> open(Client... clients) {
    return List.of(clients).stream().map(client -> client.channel.isOpen()).toList();
  }

  @Test
  void theLargestGoesFirstAndNotTheOneThatExceedsTheLimit() {
    Client small = new Client(limit / 4);
    Client large = new Client(limit / 2);
    Client idle = new Client(0);
    Client last = new Client(limit / 3);
    assertThat(open(small, large, idle, last)).containsExactly(true, false, true, true);
  }

  @Test
  void aStalledConnectionGoesBeforeALargerOneThatMoves() {
    Client stalled = new Client(limit / 3);
    Client moving = new Client(limit / 2);
    for (int i = 0; i < 4; i++) {
      moving.send(limit / 16);
      check();
    }
    Client last = new Client(limit / 4);
    assertThat(open(stalled, moving, last)).containsExactly(false, true, true);
  }

  @Test
  void aClientThatPausesIsClosedForTheReadsOfOthersAndNotForItsOwn() {
    Client paused = new Client(0);
    paused.leaveUnread(1 << 20);
    Fairness fairness = new Fairness(true, RealWorld.create(1).clock(), memory);
    MemoryGate gate = new MemoryGate(fairness, 8, 0);
    Consumer<String> readOf =
        remote -> gate.await(new Caller(null, null, remote, Runnable::run), memory.limitBytes(), _ -> {}, _ -> {});
    Runnable pause = () -> IntStream.range(0, 20).forEach(_ -> check());

    readOf.accept(RemoteAddress.text(paused.address));
    readOf.accept(RemoteAddress.text(paused.address));
    pause.run();
    assertThat(memory.hasWaiters()).isTrue();
    assertThat(open(paused)).containsExactly(true);

    readOf.accept("other:1");
    pause.run();
    assertThat(open(paused)).containsExactly(false);
  }

  @Test
  void aPausedClientWhoseOutputIsSpilledIsNotClosedForThePartAtItsSocket() {
    Client paused = new Client(0);
    paused.channel.write(Unpooled.wrappedBuffer(new byte[64 * 1024]));

    memory.countWaiter(1);
    IntStream.range(0, 20).forEach(_ -> check());

    assertThat(open(paused)).containsExactly(true);
  }

  @Test
  void aShortageOfTheBudgetClosesNoMoreThanFreesAQuarterOfIt() {
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Client client = new Client(0);
      client.leaveUnread(1 << 20);
      clients.add(client);
    }
    memory.countWaiter(1);
    for (long nanos = 0; nanos <= LoopConnections.STALL_NANOS; nanos += LoopConnections.CHECK_NANOS) {
      check();
    }
    memory.countWaiter(-1);
    check();
    assertThat(clients).filteredOn(client -> client.channel.isOpen()).hasSize(6);
  }

  @Test
  void connectionsAreLimitedByThePlanAndMonitoringGetsInAnyway() {
    MemoryBudget small = new MemoryBudget(80 * 1024);
    ClientMemory connections = new ClientMemory(small, SpillFile.inTemporaryDirectory(small));
    List<EmbeddedChannel> channels = new ArrayList<>();
    do {
      channels.add(new EmbeddedChannel());
    } while (connections.tryAdd(channels.getLast()));
    assertThat(channels).hasSize(1 + (int) Math.ceilDiv(small.plan().connectionBytesMax(), 4096));
    assertThat(channels.getLast().isOpen()).isFalse();
    EmbeddedChannel probe = new EmbeddedChannel();
    connections.add(probe);
    assertThat(probe.isOpen()).isTrue();

    probe.close();
    channels.getFirst().close();
    assertThat(connections.tryAdd(new EmbeddedChannel())).isTrue();
  }
}
