package dev.kvorum.node.call;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.healing.succession.CommandService;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the one RPC of `etcdctl cluster`. It needs no running member, so it passes none of the parts that serve the
/// other calls. Thread-safe.
///
/// @param commands null for a member without a peer port
public record ClusterCommandCalls(@Nullable CommandService commands, AuditListener audit) implements CallHandler {
  public static final String METHOD = "clusterpb.ClusterCommands/Run";

  /// Any other call is refused as by a member without a leader.
  @Override
  public CallListener start(Call call) {
    CommandCall served = new CommandCall(call);
    if (call.method().equals(METHOD)) {
      call.account().onExhausted(() -> served.refuse(MemoryBudget.refusal()));
      call.request(1);
    } else {
      call.drainConnection();
      served.end(null, EtcdException.of(EtcdError.NO_LEADER));
    }
    return served;
  }

  /// Owned by the call's loop, except for the methods of [Reply].
  private final class CommandCall implements CallListener, Reply<CommandResponse> {
    private final Call call;
    private volatile Caller caller;
    private volatile @Nullable CommandRequest request;
    private boolean hasEnded;

    CommandCall(Call call) {
      this.call = call;
      this.caller = ServedCall.callerOf(call, RequestTrace.NONE);
    }

    @Override
    public void onMessage(byte[] message) {
      try {
        CommandRequest parsed = CommandRequest.parseFrom(message);
        request = parsed;
        if (commands == null) {
          refuse(CommandService.notAllowed());
        } else {
          commands.run(parsed, caller, login -> caller = caller.as(login), this);
        }
      } catch (InvalidProtocolBufferException e) {
        refuse(EtcdException.of(GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
      }
    }

    /// The audit log gets the call that begins the work, and no plan or progress.
    @Override
    public void complete(CommandResponse response) {
      if (response.getState() == CommandResponse.State.BEGUN) {
        audit.granted(new AuditListener.Asked(METHOD, Objects.requireNonNull(request), caller), null);
      }
      call.loop().dispatch(() -> end(response, null));
    }

    @Override
    public void refuse(EtcdException why) {
      CommandRequest refused = request;
      if (refused != null && why.code() != GrpcCode.UNAVAILABLE) {
        audit.refused(new AuditListener.Asked(METHOD, refused, caller), why);
      }
      call.loop().dispatch(() -> end(null, why));
    }

    void end(@Nullable CommandResponse response, @Nullable EtcdException refusal) {
      if (!hasEnded) {
        hasEnded = true;
        if (response != null) {
          call.send(Encoded.wrap(response.toByteArray()));
        }
        call.close(refusal == null ? GrpcCode.OK : refusal.code(), refusal == null ? "" : refusal.text());
      }
    }

    @Override
    public void onHalfClose() {
      if (request == null) {
        refuse(EtcdException.of(GrpcCode.INTERNAL, "Half-closed without a request"));
      }
    }

    @Override
    public void onReady() {}

    @Override
    public void onClosed() {
      hasEnded = true;
      caller.lifetime().end();
    }
  }
}
