package dev.kvorum.inspect.common;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the inspecting services share: limits, rights, a worker, and calls to all members. Thread-safe.
public final class Inspection {
  private static final Logger LOG = LoggerFactory.getLogger(Inspection.class);
  private static final long PEER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MemberView local;
  private final InspectionQueue queue;

  /// A limited amount of work on a view. It may throw an [EtcdException].
  @FunctionalInterface
  public interface Reading<A> {
    A from(KvView view) throws IOException;
  }

  public Inspection(MemberView local) {
    this.local = local;
    this.queue = new InspectionQueue(local.world().loops().workers());
  }

  public MemberView local() {
    return local;
  }

  public ResponseHeader header() {
    return local.clients().header(local.state().currentRevision());
  }

  public ResponseHeader header(KvView view) {
    return local.clients().header(view.currentRevision());
  }

  /// @return `value`, or `unset` for 0
  /// @throws EtcdException if the value is negative or above `max`
  public static int bounded(String field, int value, int unset, int max) {
    if (value < 0 || value > max) {
      throw invalid(field + " must be between 1 and " + max + ", not " + value);
    }
    return value == 0 ? unset : value;
  }

  /// The number of items on a page, for the `limit` of a request.
  public static int pageSize(int limit) {
    return bounded("limit", limit, 100, 1_000);
  }

  public static EtcdException invalid(String why) {
    return EtcdException.of(GrpcCode.INVALID_ARGUMENT, "etcdserver: " + why);
  }

  /// The local of `keys` that the caller may read, in order. Take the view first: rights are published before the keys
  /// that are written under them.
  ///
  /// @throws EtcdException if the caller has to sign in
  public List<KeyRange> readable(Caller caller, KeyRange keys) {
    return rightsOf(caller).readableParts(keys);
  }

  public PermissionCheck rightsOf(Caller caller) {
    return local.clients().rightsOf(caller);
  }

  /// Sends a message to a client, if the memory budget has room for it.
  public static <A extends MessageLite> Reply<A> toClient(Caller caller, Reply<Encoded> reply) {
    return Reply.of(
        answer -> {
          if (caller.lifetime().tryCharge(answer.getSerializedSize(), true)) {
            reply.complete(Encoded.wrap(answer.toByteArray()));
          } else {
            reply.refuse(MemoryBudget.refusal());
          }
        },
        reply::refuse);
  }

  /// Reads the newest view on a worker, after the inspections that came earlier.
  public <A> void read(Caller caller, Reply<A> reply, Reading<A> reading) {
    queue.submit(
        () -> readNow(caller, reply, reading), () -> reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS)));
  }

  /// As [#read], for work that users can make slow. All other inspections go first.
  public <A> void readLast(Caller caller, Reply<A> reply, Reading<A> reading) {
    queue.submitSlow(
        () -> readNow(caller, reply, reading), () -> reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS)));
  }

  private <A> void readNow(Caller caller, Reply<A> reply, Reading<A> reading) {
    if (caller.hasEnded()) {
      reply.refuse(EtcdException.of(EtcdError.CONTEXT_CANCELED));
      return;
    }
    try (KvView view = local.state().view()) {
      reply.complete(reading.from(view));
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (IOException e) {
      reply.refuse(DiskFailure.refusal(e));
    } catch (RuntimeException e) {
      LOG.atError().setCause(e).log("failed to handle a request");
      reply.refuse(EtcdException.of(GrpcCode.INTERNAL, "etcdserver: the request failed; see the member's log"));
    }
  }

  /// Calls a method on members, this one included, and waits a second at most for the others.
  ///
  /// @param memberId 0 for all members
  /// @param then runs on the caller's loop
  /// @throws EtcdException if there is no such member
  public <Q extends MessageLite, A extends MessageLite> void ask(
      long memberId, PeerMethod<Q, A> method, Q request, Caller caller, Consumer<Survey<A>> then) {
    List<ClusterMember> asked =
        local.state().membership().members().stream().filter(each -> memberId == 0 || each.id() == memberId).toList();
    if (memberId != 0 && asked.isEmpty()) {
      throw EtcdException.of(EtcdError.MEMBER_NOT_FOUND);
    }
    Survey.take(asked, local.asking(method.question(request), PEER_TIMEOUT_NANOS), caller.home(), then);
  }
}
