package dev.kvorum.proxy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/// Renews leases for clients, so that members hold no stream for each, and hear once of a lease that many keep alive.
///
/// Who asks while a renewal is under way shares the *next* one: the time that he is promised counts from his asking.
///
/// All of it is owned by one loop.
final class SharedLeases implements ServerCallHandler<byte[], byte[]> {
  static final String METHOD = "etcdserverpb.Lease/LeaseKeepAlive";

  /// Longer than a member takes to say that it has no leader.
  private static final long PATIENCE_SECONDS = 10;

  private final Members members;
  private final EventExecutor home;
  /// For each renewal under way, who waits for the next.
  private final Map<Renewal, List<Holder>> waiting = new HashMap<>();

  private record Renewal(Standing standing, ByteString request) {}

  SharedLeases(Members members, EventExecutor home) {
    this.members = members;
    this.home = home;
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> client, Metadata headers) {
    client.sendHeaders(new Metadata());
    client.request(1);
    return new Holder(client, headers);
  }

  private void renew(Renewal renewal, List<Holder> holders) {
    waiting.put(renewal, new ArrayList<>());
    Metadata passedOn = new Metadata();
    passedOn.merge(holders.getFirst().headers);
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS).withExecutor(home);
    Members.ask(
        members.call(ForwardedCalls.method(METHOD), options),
        passedOn,
        renewal.request().toByteArray(),
        answer -> {
          holders.forEach(holder -> holder.renewed(answer));
          goOn(renewal);
        },
        why -> {
          holders.forEach(holder -> holder.client.close(why, new Metadata()));
          goOn(renewal);
        });
  }

  private void goOn(Renewal renewal) {
    List<Holder> next = Objects.requireNonNull(waiting.remove(renewal));
    if (!next.isEmpty()) {
      renew(renewal, next);
    }
  }

  /// A client's stream: as on a member, the next request is read once the last is answered.
  private final class Holder extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> client;
    private final Metadata headers;
    private boolean awaitsAnswer;
    private boolean awaitsReader;
    private boolean saidAll;

    Holder(ServerCall<byte[], byte[]> client, Metadata headers) {
      this.client = client;
      this.headers = headers;
    }

    @Override
    public void onMessage(byte[] request) {
      home.execute(() -> asked(new Renewal(Standing.of(headers), ByteString.copyFrom(request))));
    }

    private void asked(Renewal renewal) {
      awaitsAnswer = true;
      List<Holder> next = waiting.get(renewal);
      if (next == null) {
        renew(renewal, List.of(this));
      } else {
        next.add(this);
      }
    }

    void renewed(byte[] answer) {
      awaitsAnswer = false;
      awaitsReader = true;
      client.sendMessage(answer);
      readOn();
      endIfDone();
    }

    @Override
    public void onReady() {
      home.execute(this::readOn);
    }

    private void readOn() {
      if (awaitsReader && client.isReady()) {
        awaitsReader = false;
        client.request(1);
      }
    }

    @Override
    public void onHalfClose() {
      home.execute(
          () -> {
            saidAll = true;
            endIfDone();
          });
    }

    private void endIfDone() {
      if (saidAll && !awaitsAnswer) {
        client.close(Status.OK, new Metadata());
      }
    }
  }
}
