package dev.kvorum.server.grpc;

import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.node.call.CallAccount;
import io.grpc.Context;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Objects;

/// Charges a call's requests to its [CallAccount] while grpc-java assembles them.
final class AccountTracer extends ServerStreamTracer {
  private static final Context.Key<CallAccount> KEY = Context.key("account");

  private final CallAccount account;
  private long wireBytes;
  private long inflatedBytes;

  private AccountTracer(CallAccount account) {
    this.account = account;
  }

  static Factory factory(MemoryBudget budget) {
    return new Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new AccountTracer(new CallAccount(budget, sizeOf(headers)));
      }
    };
  }

  /// The account of the call that is being started on this thread.
  static CallAccount current() {
    return Objects.requireNonNull(KEY.get());
  }

  private static long sizeOf(Metadata headers) {
    if (InternalMetadata.headerCount(headers) == 0) {
      return 0;
    }
    long bytes = 0;
    for (byte[] text : InternalMetadata.serialize(headers)) {
      bytes += text.length;
    }
    return bytes;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(KEY, account);
  }

  @Override
  public void inboundMessage(int seqNo) {
    wireBytes = 0;
    inflatedBytes = 0;
    account.nextRequest();
  }

  @Override
  public void inboundWireSize(long bytes) {
    wireBytes += bytes;
    account.requestGrewTo(wireBytes);
  }

  @Override
  public void inboundUncompressedSize(long bytes) {
    inflatedBytes += bytes;
    account.requestGrewTo(inflatedBytes);
  }

  @Override
  public void streamClosed(Status status) {
    account.close();
  }
}
