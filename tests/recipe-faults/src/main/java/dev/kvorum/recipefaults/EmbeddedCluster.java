package dev.kvorum.recipefaults;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/// Three embedded members with a manual clock.
final class EmbeddedCluster implements TestCluster, AutoCloseable {
  private final Kvorum kvorum = Kvorum.builder().members(SIZE).manualClock().start();

  @Override
  public Scheduler clock() {
    return kvorum.client().scheduler();
  }

  @Override
  public boolean hasManualClock() {
    return true;
  }

  @Override
  public void advance(Duration time) {
    kvorum.clock().advance(time);
  }

  @Override
  public Calls connect(Random random) {
    return new AnyMember(kvorum.members().stream().map(member -> callsOf(member.client())).toList(), random);
  }

  /// The public API has no way to put faults between an in-process client and its member.
  private static Calls callsOf(Etcd client) {
    return (Calls) field(field(client, "requests"), "calls");
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public boolean isLeader(int member) {
    return kvorum.members().get(member).isLeader();
  }

  @Override
  public Runnable inject(Fault fault, int index) {
    EmbeddedMember member = kvorum.members().get(index);
    return switch (fault) {
      case KILL -> {
        member.kill();
        yield member::restart;
      }
      case PAUSE -> {
        member.pause();
        yield member::resume;
      }
      case PARTITION -> {
        member.cutOff();
        yield member::reconnect;
      }
    };
  }

  @Override
  public void close() {
    kvorum.close();
  }

  /// Changes the member after a failure, and sometimes without one. Unlike [Kvorum#client], it does not know which
  /// members have a fault.
  private static final class AnyMember implements Calls {
    private final List<Calls> members;
    private final Random random;
    private int current;

    AnyMember(List<Calls> members, Random random) {
      this.members = members;
      this.random = random;
      this.current = random.nextInt(SIZE);
    }

    @Override
    public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
      int member = random.nextInt(4) == 0 ? random.nextInt(SIZE) : current;
      CompletableFuture<byte[]> response = members.get(member).ask(method, request, options);
      response.whenComplete(
          (_, failure) -> {
            if (failure != null && member == current) {
              current = (member + 1) % SIZE;
            }
          });
      return response;
    }

    @Override
    public CallStream open(String method, CallOptions options) {
      return members.get(random.nextInt(SIZE)).open(method, options);
    }

    /// All processes share the members' clients, which end with the cluster.
    @Override
    public void close() {}
  }
}
