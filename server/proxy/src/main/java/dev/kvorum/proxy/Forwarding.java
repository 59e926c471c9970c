package dev.kvorum.proxy;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/// Forwards a call with its metadata to a member, and the responses back. Each side is read only as fast as the other
/// side accepts.
///
/// @param rewriting of the messages; most methods need none
record Forwarding(Members members, Rewriting rewriting) implements ServerCallHandler<byte[], byte[]> {
  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> client, Metadata headers) {
    Deadline deadline = client.getAttributes().get(ServerCallAdapter.DEADLINE);
    // without a deadline the call could wait for ever without an error
    CallOptions options =
        deadline == null ? CallOptions.DEFAULT : CallOptions.DEFAULT.withDeadline(deadline).withWaitForReady();
    Pair pair = new Pair(client, members.call(client.getMethodDescriptor(), options), rewriting);
    Metadata passedOn = new Metadata();
    passedOn.merge(headers);
    pair.member.start(pair.fromMember, passedOn);
    client.request(1);
    pair.member.request(1);
    return pair.fromClient;
  }

  /// The two halves of a call. Each runs on its own connection's loop, and requests messages from the other.
  private static final class Pair {
    private final ServerCall<byte[], byte[]> client;
    private final ClientCall<byte[], byte[]> member;
    private final Rewriting rewriting;
    private final FromClient fromClient = new FromClient();
    private final FromMember fromMember = new FromMember();
    private boolean requestsWait;
    private boolean answersWait;

    Pair(ServerCall<byte[], byte[]> client, ClientCall<byte[], byte[]> member, Rewriting rewriting) {
      this.client = client;
      this.member = member;
      this.rewriting = rewriting;
    }

    private synchronized void readOnFromClient() {
      if (member.isReady()) {
        requestsWait = false;
        client.request(1);
      } else {
        requestsWait = true;
      }
    }

    private synchronized void readOnFromMember() {
      if (client.isReady()) {
        answersWait = false;
        member.request(1);
      } else {
        answersWait = true;
      }
    }

    private synchronized boolean requestsWait() {
      return requestsWait;
    }

    private synchronized boolean answersWait() {
      return answersWait;
    }

    private final class FromClient extends ServerCall.Listener<byte[]> {
      private boolean isRefused;

      @Override
      public void onMessage(byte[] request) {
        try {
          member.sendMessage(rewriting.request(request));
          readOnFromClient();
        } catch (StatusRuntimeException refusal) {
          isRefused = true;
          member.cancel("the client sends what cannot be read", refusal); // otherwise the upstream call would never end
        }
      }

      @Override
      public void onHalfClose() {
        if (!isRefused) {
          member.halfClose();
        }
      }

      @Override
      public void onCancel() {
        member.cancel("the client has left", null);
      }

      @Override
      public void onReady() {
        if (answersWait()) {
          readOnFromMember();
        }
      }
    }

    private final class FromMember extends ClientCall.Listener<byte[]> {
      @Override
      public void onHeaders(Metadata headers) {
        client.sendHeaders(headers);
      }

      @Override
      public void onMessage(byte[] answer) {
        client.sendMessage(rewriting.answer(answer));
        readOnFromMember();
      }

      @Override
      public void onReady() {
        if (requestsWait()) {
          readOnFromClient();
        }
      }

      @Override
      public void onClose(Status status, Metadata trailers) {
        client.close(status.getCause() instanceof StatusRuntimeException ours ? ours.getStatus() : status, trailers);
      }
    }
  }
}
