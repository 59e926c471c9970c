package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/// Channels whose calls carry a user's token and a deadline.
final class Logins {
  /// Of all users.
  static final String PASSWORD = "secret";

  private Logins() {}

  static Channel logIn(Channel member, String user) {
    AuthenticateRequest request = AuthenticateRequest.newBuilder().setName(user).setPassword(PASSWORD).build();
    Metadata headers = new Metadata();
    headers.put(Node.TOKEN, AuthGrpc.newBlockingStub(withDeadline(member)).authenticate(request).getToken());
    return ClientInterceptors.intercept(withDeadline(member), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /// Waits until the member accepts root's password, and then makes the node's own channel root's.
  static Channel awaitRoot(Node node) {
    Await.slowly(
        node + " accepts root's password",
        () -> {
          node.requireNotEnded();
          try {
            node.logIn("root", PASSWORD);
            return true;
          } catch (StatusRuntimeException _) {
            return false;
          }
        });
    return withDeadline(node.channel());
  }

  static Channel withDeadline(Channel member) {
    return ClientInterceptors.intercept(
        member,
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel to) {
            return to.newCall(method, options.withDeadlineAfter(30, TimeUnit.SECONDS));
          }
        });
  }
}
