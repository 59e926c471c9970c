package dev.kvorum.member.inspect;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.apply.DiskFailure;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Headers;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.healing.Gather;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.auth.Judgement;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the inspecting services share: limits, rights, a worker, and calls to all members. Thread-safe.
public final class Inspection {
  private static final Logger LOG = LoggerFactory.getLogger(Inspection.class);
  private static final long PEER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MemberParts parts;
  private final Headers headers;
  private final Admission admission;
  private final InspectionQueue queue;

  /// A limited amount of work on a view. It may throw an [EtcdException].
  @FunctionalInterface
  public interface Reading<A> {
    A from(KvView view) throws IOException;
  }

  /// What the members have answered, and why the others have not, by member ID.
  public record Answers<A>(Map<Long, A> received, Map<Long, EtcdException> missing) {}

  public Inspection(MemberParts parts, Headers headers, Admission admission) {
    this.parts = parts;
    this.headers = headers;
    this.admission = admission;
    this.queue = new InspectionQueue(parts.world().loops().workers());
  }

  public MemberParts parts() {
    return parts;
  }

  public ResponseHeader header() {
    return headers.at(parts.state().currentRevision());
  }

  public ResponseHeader header(KvView view) {
    return headers.at(view.currentRevision());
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

  /// The parts of `keys` that the caller may read, in order. Take the view first: rights are published before the keys
  /// that are written under them.
  ///
  /// @throws EtcdException if the caller has to sign in
  public List<KeyRange> readable(Caller caller, KeyRange keys) {
    return rightsOf(caller).readableParts(keys);
  }

  public Judgement rightsOf(Caller caller) {
    return admission.judge(caller);
  }

  /// Sends a message to a client, if the memory budget has room for it.
  public static <A extends MessageLite> Reply<A> toClient(Caller caller, Reply<Encoded> reply) {
    return new Reply<>() {
      @Override
      public void complete(A answer) {
        if (caller.account().chargeAnswer(answer.getSerializedSize())) {
          reply.complete(Encoded.wrap(answer.toByteArray()));
        } else {
          reply.refuse(MemoryBudget.refusal());
        }
      }

      @Override
      public void refuse(EtcdException why) {
        reply.refuse(why);
      }

      @Override
      public boolean isCancelled() {
        return reply.isCancelled();
      }
    };
  }

  /// Reads the newest view on a worker, after the inspections that came earlier.
  public <A> void read(Reply<A> reply, Reading<A> reading) {
    queue.submit(() -> readNow(reply, reading), () -> reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS)));
  }

  /// As [#read], for work that users can make slow. All other inspections go first.
  public <A> void readLast(Reply<A> reply, Reading<A> reading) {
    queue.submitSlow(() -> readNow(reply, reading), () -> reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS)));
  }

  private <A> void readNow(Reply<A> reply, Reading<A> reading) {
    if (reply.isCancelled()) {
      reply.refuse(EtcdException.of(GrpcCode.CANCELED, "context canceled"));
      return;
    }
    try (KvView view = newestView()) {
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

  private KvView newestView() {
    try {
      return parts.state().view();
    } catch (IllegalStateException closed) {
      throw EtcdException.of(EtcdError.STOPPED);
    }
  }

  /// Calls a method on members, this one included, and waits a second at most for the others.
  ///
  /// @param memberId 0 for all members
  /// @param then runs on the caller's loop
  /// @throws EtcdException if there is no such member
  public <Q extends MessageLite, A extends MessageLite> void ask(
      long memberId, PeerMethod<Q, A> method, Q request, Caller caller, Consumer<Answers<A>> then) {
    List<Long> members = parts.state().membership().members().stream().map(ClusterMember::id).toList();
    if (memberId != 0 && !members.contains(memberId)) {
      throw EtcdException.of(EtcdError.MEMBER_NOT_FOUND);
    }
    List<Long> asked = memberId == 0 ? members : List.of(memberId);
    Answers<A> answers = new Answers<>(new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
    Gather.all(
        asked,
        (id, ended) -> {
          Consumer<A> received = answer -> answers.received().put(id, answer);
          Consumer<EtcdException> failed = why -> answers.missing().put(id, why);
          Reply<A> reply =
              Reply.on(Runnable::run, received.andThen(answer -> ended.run()), failed.andThen(why -> ended.run()));
          if (id == parts.memberId()) {
            method.callLocally(parts.methods(), request, reply);
          } else {
            parts.links().ask(id, method.question(request), PEER_TIMEOUT_NANOS, reply);
          }
        },
        () -> caller.home().execute(() -> then.accept(answers)));
  }
}
