package dev.kvorum.bench.kubernetes;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The etcd client of one kube-apiserver: a connection and a watch for each resource, all to one member.
///
/// A method's `next` runs when its request has succeeded. Owner: the thread of the [KubeLoad].
final class KubeApiServer {
  /// The resources with a watch cache in Kubernetes 1.34.
  private static final int WATCHES = 56;

  /// Bounds the memory of this process when the member is overloaded.
  private static final int OPEN_CALLS_MAX = 2_000;

  private static final int RESOURCE_EXHAUSTED = 8;
  private static final int FAILED_PRECONDITION = 9;
  private static final int PAGE_OBJECTS = 10_000;
  private static final int EVENTS_PER_LEASE = 1_000;
  private static final long LEASE_REUSE_NANOS = 60_000_000_000L;

  /// Kubernetes asks for 3,660 s. Here no event expires, so that every change of the database is known.
  private static final LeaseGrantRequest LEASE = LeaseGrantRequest.newBuilder().setTTL(1_000_000).build();

  private final KubeResults results;
  private final Map<String, KubeWatch> watches = new LinkedHashMap<>();
  private final Http2Connection compactor;
  private int openCalls;
  private long eventLease;
  private int leasedEvents;
  private long leasedNanos = System.nanoTime();

  /// Connects, and returns when all watches have been created.
  ///
  /// @param revision the current one
  KubeApiServer(LoadLoop loop, Endpoint member, long revision, KubeResults results) throws IOException {
    this.results = results;
    KubeResource[] written = KubeResource.values();
    for (int i = 0; i < WATCHES; i++) {
      String prefix = i < written.length ? written[i].prefix() : KubeResource.prefixOf("idle-" + i);
      KubeWatch watch = new KubeWatch(prefix, revision, results);
      watches.put(prefix, watch);
      watch.start(loop.connect(member, Http2Connection.USUAL_WINDOW_BYTES));
    }
    compactor = loop.connect(member, Http2Connection.USUAL_WINDOW_BYTES);
    eventLease = LeaseGrantResponse.parseFrom(loop.call(compactor, Template.LEASE_GRANT, LEASE.toByteArray())).getID();
    if (!loop.run(30_000_000_000L, () -> watches().stream().allMatch(KubeWatch::isCreated))) {
      throw new IOException("the watches were not created within 30 s");
    }
  }

  Collection<KubeWatch> watches() {
    return watches.values();
  }

  KubeWatch watch(KubeResource resource) {
    return Objects.requireNonNull(watches.get(resource.prefix()));
  }

  int openCalls() {
    return openCalls;
  }

  /// The newest that a watch has received.
  long revision() {
    return watches().stream().mapToLong(KubeWatch::revision).max().orElseThrow();
  }

  void write(KubeObjects objects, int slot, TxnRequest txn, long dueNanos, Runnable next) {
    KubeWatch watch = watch(objects.resource());
    Check check =
        in -> {
          long revision = revisionOfSuccess(in);
          if (revision == 0) {
            return "a compare failed on " + objects.key(slot).toStringUtf8();
          }
          objects.setRevision(slot, revision);
          results.acknowledge(watch.prefix(), revision);
          return "";
        };
    new Call(Template.TXN, results.at(dueNanos).writes(), dueNanos, check, next).start(watch.connection(), txn);
  }

  /// Returns 0 if the compare has failed.
  private static long revisionOfSuccess(ProtoReader in) throws WireFormatException {
    long revision = in.find(Pb.TxnResponse.HEADER) ? in.message().findNumber(Pb.ResponseHeader.REVISION) : 0;
    return in.findNumber(Pb.TxnResponse.SUCCEEDED) == 0 ? 0 : revision;
  }

  void get(KubeObjects objects, int slot, long dueNanos, Runnable next) {
    Check check =
        in -> {
          long revision = in.find(Pb.RangeResponse.KVS) ? in.message().findNumber(Pb.KeyValue.MOD_REVISION) : 0;
          return revision == objects.revision(slot) ? "" : "a stale read of " + objects.key(slot).toStringUtf8();
        };
    new Call(Template.RANGE, results.at(dueNanos).gets(), dueNanos, check, next)
        .start(watch(objects.resource()).connection(), KubeRequests.get(objects.key(slot)));
  }

  /// The lease for one more event.
  long eventLease() {
    if (++leasedEvents == EVENTS_PER_LEASE || System.nanoTime() - leasedNanos > LEASE_REUSE_NANOS) {
      leasedEvents = 0;
      leasedNanos = System.nanoTime();
      Check check =
          in -> {
            eventLease = in.findNumber(Pb.LeaseGrantResponse.ID);
            return "";
          };
      new Call(Template.LEASE_GRANT, null, 0, check, () -> {})
          .start(watch(KubeResource.EVENTS).connection(), LEASE);
    }
    return eventLease;
  }

  /// A consistent read from the watch cache asks for the current revision, and then for the watch's progress.
  void readFromCache(KubeWatch watch) {
    RangeRequest get = KubeRequests.get(ByteString.copyFromUtf8(watch.prefix()));
    send(watch.connection(), Template.RANGE, get, watch::requestProgress);
  }

  void countEvents() {
    KubeWatch events = watch(KubeResource.EVENTS);
    send(events.connection(), Template.RANGE, KubeRequests.count(events.prefix()), () -> {});
  }

  void askStatus() {
    send(compactor, "/etcdserverpb.Maintenance/Status", StatusRequest.getDefaultInstance(), () -> {});
  }

  /// Lists so many objects from a slot on, in pages.
  void list(KubeResource resource, int slot, int count, long revision, Runnable next) {
    int limit = Math.min(count, PAGE_OBJECTS);
    RangeRequest page = KubeRequests.page(resource.prefix(), resource.key(slot, 0), limit, revision);
    Runnable rest = limit == count ? next : () -> list(resource, slot + limit, count - limit, revision, next);
    send(watch(resource).connection(), Template.RANGE, page, rest);
  }

  /// @param version of the key that records compactions
  void compact(long version, long revision) {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    Check check = in -> revisionOfSuccess(in) == 0 ? "the compare before a compaction failed" : "";
    new Call(Template.TXN, null, 0, check, () -> send(compactor, Template.COMPACT, request, () -> {}))
        .start(compactor, KubeRequests.announceCompaction(version, revision));
  }

  private void send(Http2Connection connection, String path, MessageLite request, Runnable next) {
    new Call(path, null, 0, null, next).start(connection, request);
  }

  /// Reads an answer.
  @FunctionalInterface
  private interface Check {
    /// Returns what is wrong with the answer, or an empty text.
    String objection(ProtoReader answer) throws WireFormatException;
  }

  private final class Call extends GrpcStream {
    private final String path;
    private final @Nullable Tally tally;
    private final long dueNanos;
    private final @Nullable Check check;
    private final Runnable next;
    private String objection = "no message in the answer";

    /// @param tally null for a call that is not timed
    /// @param check null discards the answer while it arrives
    Call(String path, @Nullable Tally tally, long dueNanos, @Nullable Check check, Runnable next) {
      super(check != null);
      this.path = path;
      this.tally = tally;
      this.dueNanos = dueNanos;
      this.check = check;
      this.next = next;
    }

    void start(Http2Connection connection, MessageLite request) {
      if (tally != null) {
        tally.due();
      }
      if (++openCalls > OPEN_CALLS_MAX) {
        onEnd(RESOURCE_EXHAUSTED, "not sent, because " + OPEN_CALLS_MAX + " calls wait for this member");
        return;
      }
      connection.start(this, path, framed(request.toByteArray()), true);
    }

    @Override
    protected void onMessage(byte[] message, int length) throws WireFormatException {
      objection = check == null ? "" : check.objection(new ProtoReader(message, 0, length));
    }

    @Override
    protected void onEnd(int status, String text) {
      openCalls--;
      if (status != 0) {
        fail(status, text);
      } else if (!objection.isEmpty()) {
        fail(FAILED_PRECONDITION, objection);
      } else {
        if (tally != null) {
          tally.answered(System.nanoTime() - dueNanos);
        }
        next.run();
      }
    }

    private void fail(int status, String text) {
      results.fail(path + ": " + text);
      if (tally != null) {
        tally.refused(status, text);
      }
    }
  }
}
