package dev.kvorum.sim.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.Member;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.SimHost;

/// A watch of one key that is closed after a while, and not resumed.
final class ShortWatch {
  private final SimHost host;
  private final Watching.Stream stream;
  private final long untilRevision;
  private final Promise<Boolean> arrived;
  private final WatchSession session;
  private boolean isClosed;

  private ShortWatch(Member member, SimHost host, Watching watching, long untilRevision) {
    this.host = host;
    this.stream = new Watching.Stream(host.name(), watching.next);
    this.untilRevision = untilRevision;
    this.arrived = new Promise<>(host.scheduler());
    this.session = member.watches().openForClient(() -> Caller.front(host, this::receive));
    watching.streams().add(stream);
  }

  /// Waits on the running strand.
  ///
  /// @param watching of one key, without options
  /// @return whether an event of `untilRevision` or later has arrived in time
  static boolean watch(
      Cluster cluster, Node node, Caller caller, Watching watching, long untilRevision, long timeoutNanos) {
    Member member = node.member();
    SimHost host = node.host();
    if (member == null || host == null) {
      cluster.scheduler().sleep(timeoutNanos);
      return false;
    }
    ShortWatch watch = new ShortWatch(member, host, watching, untilRevision);
    watch.session.client(caller.client());
    ByteString key = ByteString.copyFrom(watching.key().array());
    watch.session.create(
        WatchCreateRequest.newBuilder().setKey(key).setStartRevision(watching.next).build(), cluster.login());
    boolean hasArrived = watch.arrived.await(timeoutNanos) != null;
    watch.isClosed = true;
    Caller.front(host, watch.session::close);
    return hasArrived;
  }

  private void receive() {
    for (Encoded next = isClosed ? null : session.poll(); next != null; next = session.poll()) {
      WatchResponse response = parse(next);
      stream.responses.add(response);
      if (response.getEventsList().stream().anyMatch(event -> event.getKv().getModRevision() >= untilRevision)) {
        arrived.keep(true);
      }
    }
  }

  private WatchResponse parse(Encoded response) {
    try {
      return WatchResponse.parseFrom(response.toByteArray());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(host.name() + " has sent a malformed watch response", e);
    }
  }
}
