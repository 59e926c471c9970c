package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.Request.Effect;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Operations for administrators. Alarms concern the whole cluster. All other methods concern only the member that gets
/// the request, so use a client with that one endpoint.
public final class Maintenance {
  private static final String SERVICE = "etcdserverpb.Maintenance/";
  private static final long ANY_MEMBER = 0;

  private final Requests requests;

  Maintenance(Requests requests) {
    this.requests = requests;
  }

  /// A view with another timeout for each request. The duration of a defragmentation grows with the database.
  public Maintenance within(Duration patience) {
    return new Maintenance(requests.within(patience));
  }

  public List<Alarm> alarms() {
    return requests.await(
        Request.of(Effect.READ, SERVICE + "Alarm", new byte[0], Maintenance::alarms));
  }

  /// Ends an alarm, once its cause is gone.
  public void disarm(Alarm alarm) {
    ProtoWriter out = new ProtoWriter(32);
    out.number(Pb.AlarmRequest.ACTION, Pb.AlarmRequest.AlarmAction.DEACTIVATE);
    out.number(Pb.AlarmRequest.MEMBER_ID, alarm.member());
    out.number(Pb.AlarmRequest.ALARM, 1 + alarm.kind().ordinal());
    requests.await(Request.of(Effect.REPEATABLE, SERVICE + "Alarm", out.toByteArray(), in -> true));
  }

  private static List<Alarm> alarms(ProtoReader in) throws WireFormatException {
    List<Alarm> alarms = new ArrayList<>();
    while (in.find(Pb.AlarmResponse.ALARMS)) {
      int outer = in.enter();
      long member = ANY_MEMBER;
      long kind = 0;
      for (int part = in.next(); part != 0; part = in.next()) {
        switch (part) {
          case Pb.AlarmMember.MEMBER_ID -> member = in.number();
          case Pb.AlarmMember.ALARM -> kind = in.number();
          default -> in.skip();
        }
      }
      in.leave(outer);
      if (kind < 1 || kind > Alarm.Kind.values().length) {
        throw new WireFormatException("an alarm of unknown kind " + kind);
      }
      alarms.add(new Alarm(member, Alarm.Kind.values()[(int) kind - 1]));
    }
    return List.copyOf(alarms);
  }

  public Status status() {
    return requests.await(Request.of(Effect.READ, SERVICE + "Status", new byte[0], Status::read));
  }

  /// Returns the space of free pages to the file system. An etcd member serves no requests during defragmentation.
  public void defragment() {
    requests.await(Request.of(Effect.REPEATABLE, SERVICE + "Defragment", new byte[0], in -> true));
  }

  /// Transfers the Raft leadership to another member. The request must be sent to the current leader.
  ///
  /// @param to the ID of a voting member
  public void moveLeader(long to) {
    byte[] message = Request.withNumber(Pb.MoveLeaderRequest.TARGET_ID, to);
    requests.await(Request.of(Effect.ONCE, SERVICE + "MoveLeader", message, in -> true));
  }

  /// A hash of all keys and their history up to `revision`; 0 means the current revision. Members with the same data
  /// and the same compact revision return the same hash.
  public KeysHash hashKeys(long revision) {
    byte[] message = Request.withNumber(Pb.HashKVRequest.REVISION, revision);
    return requests.await(Request.of(Effect.READ, SERVICE + "HashKV", message, KeysHash::read));
  }

  /// @param compactRevision the revision of the last compaction, where the hashed history begins
  public record KeysHash(int hash, long revision, long compactRevision) {
    private static KeysHash read(ProtoReader in) throws WireFormatException {
      long hash = 0;
      long compact = 0;
      long revision = 0;
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case Pb.HashKVResponse.HASH -> hash = in.number();
          case Pb.HashKVResponse.COMPACT_REVISION -> compact = in.number();
          case Pb.HashKVResponse.HASH_REVISION -> revision = in.number();
          default -> in.skip();
        }
      }
      return new KeysHash((int) hash, revision, compact);
    }
  }

  /// Writes the member's whole database to `out`, in the form that `etcdutl snapshot restore` takes: its last 32 bytes
  /// are a checksum of the preceding bytes. The snapshot is complete only if this method returns normally.
  ///
  /// @return the number of bytes written
  /// @throws IOException if writing to `out` fails
  /// @throws NotDoneException when the stream ends early, or is silent for longer than the timeout
  public long snapshot(OutputStream out) throws IOException, InterruptedException {
    long bytes = 0;
    try (CallStream stream = requests.calls().open(SERVICE + "Snapshot", CallOptions.NONE)) {
      stream.send(new byte[0]);
      stream.finish();
      for (byte[] message = stream.next(requests.patience()); message != null;
          message = stream.next(requests.patience())) {
        ProtoReader in = new ProtoReader(message);
        while (in.find(Pb.SnapshotResponse.BLOB)) {
          int outer = in.enter();
          out.write(message, in.position(), in.limit() - in.position());
          bytes += in.limit() - in.position();
          in.leave(outer);
        }
      }
    } catch (CallException e) {
      throw new NotDoneException(e.code(), e.text(), e);
    }
    if (bytes == 0) {
      throw new NotDoneException(GrpcCode.DATA_LOSS, "the snapshot is empty");
    }
    return bytes;
  }
}
