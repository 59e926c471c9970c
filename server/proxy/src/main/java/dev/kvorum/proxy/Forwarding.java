package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.Protection;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.node.call.CallObserver;
import dev.kvorum.proxy.ResponseReader.Delivery;
import dev.kvorum.server.front.GrpcCall;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Forwards one call with its metadata to a member, and the responses back. Owned by the call's loop.
///
/// Without pressure, a response is read as a whole, as by etcd's proxy. The member is then done with it at once, and a
/// failure of the member gives the client a status. A response that would cause pressure is passed on in pieces at the
/// client's pace, so that it holds one small window. Only a response that must be rewritten waits for memory.
final class Forwarding implements CallListener {
  private static final String RANGE_STREAM = "etcdserverpb.KV/RangeStream";

  /// The calls that change nothing, and can have a large response.
  private static final Set<String> READS = Set.of("etcdserverpb.KV/Range", RANGE_STREAM);

  /// As in etcd's proxy, the calls of these services wait for a member even if they have no deadline.
  private static final Set<String> PATIENT_SERVICES = Set.of("etcdserverpb.KV/", "etcdserverpb.Lease/");

  private final GrpcCall client;
  private final CallObserver observer;
  private final Members members;
  private final ResponseMemory memory;
  private final Rewriting rewriting;
  private final @Nullable Deadline deadline;
  private final Runnable retry;
  /// Null until the first request is complete, so that a slow upload holds nothing at a member.
  private @Nullable UpstreamCall member;
  private int windowBytes = UpstreamConnection.STREAM_WINDOW_BYTES;
  private int chargedWindowBytes;
  private long passedBytes;
  private boolean mayWait;
  private boolean hasEnded;

  Forwarding(GrpcCall client, CallObserver observer, Members members, ResponseMemory memory, Rewriting rewriting) {
    this.client = client;
    this.observer = observer;
    this.members = members;
    this.memory = memory;
    this.rewriting = rewriting;
    long timeout = client.timeoutNanos();
    this.deadline = timeout == GrpcCall.NO_TIMEOUT ? null : Deadline.after(timeout, TimeUnit.NANOSECONDS);
    this.retry = () -> client.loop().execute(this::onReady);
    client.request(1);
  }

  private UpstreamCall member() {
    if (member == null) {
      boolean isPatient = deadline != null || PATIENT_SERVICES.stream().anyMatch(client.method()::startsWith);
      UpstreamCall.Head head =
          new UpstreamCall.Head(client.method(), RequestMetadata.of(client.headers()), deadline, isPatient);
      member = members.call(head, client.loop(), new FromMember());
    }
    return member;
  }

  @Override
  public void onMessage(byte[] request) {
    observer.received(request.length);
    try {
      byte[] rewritten = rewriting.request(request);
      member().send(rewritten);
      member().whenSent(() -> client.request(1)); // the front charges only the latest request of a call
    } catch (StatusRuntimeException malformed) {
      end(malformed.getStatus());
    }
  }

  @Override
  public void onHalfClose() {
    if (!hasEnded) {
      member().halfClose();
    }
  }

  @Override
  public void onReady() {
    if (member != null) {
      member.resume();
    }
  }

  @Override
  public void onClosed() {
    release(deadline != null && deadline.isExpired() ? GrpcCode.DEADLINE_EXCEEDED : GrpcCode.CANCELED);
  }

  private void end(Status status) {
    GrpcCode code = Objects.requireNonNullElse(GrpcCode.ofNumber(status.getCode().value()), GrpcCode.UNKNOWN);
    release(code);
    String text = Objects.requireNonNullElse(status.getDescription(), "");
    if (text.equals(UpstreamConnection.REFUSED)) {
      client.closeForRepeat(code, text);
    } else {
      client.close(code, text);
    }
  }

  private void release(GrpcCode code) {
    if (!hasEnded) {
      hasEnded = true;
      observer.ended(code);
      memory.budget().give(chargedWindowBytes);
      if (mayWait) {
        memory.stopWaiting(retry);
      }
      if (member != null) {
        member.cancel(Status.CANCELLED);
      }
    }
  }

  /// The member has answered, so a write has taken effect, and must not look refused.
  private void dropResponse(Status why) {
    String text = "the request may have taken effect, but its response was dropped: " + why.getDescription();
    end(READS.contains(client.method()) ? why : Status.UNKNOWN.withDescription(text));
  }

  /// Lets the member send that much ahead of the client.
  private void widenWindowTo(long bytes) {
    windowBytes = Math.clamp(bytes, windowBytes, UpstreamConnection.WINDOW_BYTES_MAX);
    member().widenWindowTo(windowBytes);
  }

  /// Not as a part of the call's response, whose charge ends when the front moves it to the temporary file.
  private void chargeWindow() {
    memory.budget().force(windowBytes - chargedWindowBytes);
    chargedWindowBytes = windowBytes;
  }

  /// The window of a long response grows while memory allows it, so that a distant member can fill the link.
  private void passed(int bytes) {
    passedBytes += bytes;
    if (passedBytes > 2L * windowBytes && memory.fitsWithoutPressure(2L * windowBytes - chargedWindowBytes)) {
      widenWindowTo(2L * windowBytes);
      chargeWindow();
    }
  }

  private final class FromMember implements ResponseReader.Listener {
    @Override
    public boolean isReady() {
      if (client.isReady()) {
        return true;
      }
      chargeWindow(); // it fills while the client does not read
      return false;
    }

    @Override
    public Delivery onMessageStart(int size) {
      Status refusal = memory.refusal(size, rewriting.changesAnswers());
      if (refusal != null) {
        dropResponse(refusal);
        return Delivery.LATER;
      }
      client.account().lifetime().refundAnswer(); // the client has read the previous message
      if (size > windowBytes) {
        if (rewriting.changesAnswers()) {
          mayWait = true;
          if (!memory.hasRoom(size, retry, Protection.RESPONSE_WAIT)) {
            return Delivery.LATER;
          }
        } else if (!memory.fitsWithoutPressure(size)) {
          return startPieces(size);
        }
        // A window cannot shrink. It would keep the memory for which the call's next message waits.
        if (!mayWait || !client.method().equals(RANGE_STREAM)) {
          widenWindowTo(size);
        }
      }
      if (size > AnswerMemory.SMALL_BYTES) {
        client.account().lifetime().chargeAnswer(size, () -> {});
      }
      return Delivery.WHOLE;
    }

    private Delivery startPieces(int size) {
      memory.budget().count(Protection.RESPONSE_WAIT);
      observer.sent(size);
      client.startMessage(size);
      return Delivery.PIECES;
    }

    @Override
    public void onPiece(Encoded piece) {
      client.sendChunk(piece);
      passed(piece.size());
    }

    @Override
    public void onMessage(byte[] response) {
      try {
        byte[] rewritten = rewriting.answer(response);
        observer.sent(rewritten.length);
        client.send(Encoded.wrap(rewritten));
        passed(response.length);
      } catch (StatusRuntimeException malformed) {
        dropResponse(malformed.getStatus());
      }
    }

    @Override
    public void onClose(Status status) {
      if (!hasEnded) {
        end(status);
      }
    }
  }
}
