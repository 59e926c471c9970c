package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/// Calls that end as a test has written down, one after the other; the last ending holds until there are others.
final class ScriptedCalls implements Calls {
  /// How a call ends.
  interface Ending {
    byte[] end() throws CallException;
  }

  /// The server is gone, and may have done what was asked.
  static final CallException LOST = new CallException(GrpcCode.UNAVAILABLE, "error reading from server: EOF", true);
  /// There was no server.
  static final CallException UNSENT = new CallException(GrpcCode.UNAVAILABLE, "connection refused", false);

  private final Deque<Ending> script = new ArrayDeque<>();
  private boolean isLastUsed;
  private final List<String> asked = new ArrayList<>();
  private final BlockingQueue<ScriptedStream> streams = new LinkedBlockingQueue<>();

  static Ending refusal(EtcdError error) {
    return failure(new CallException(error.code(), error.message(), true));
  }

  static Ending failure(CallException failure) {
    return () -> {
      throw failure;
    };
  }

  /// An answer with nothing but a header with this revision.
  static Ending answer(long revision) {
    ProtoWriter out = new ProtoWriter(32);
    writeHeader(out, revision);
    return out::toByteArray;
  }

  static void writeHeader(ProtoWriter out, long revision) {
    int header = out.open(1);
    out.number(3, revision);
    out.close(header);
  }

  ScriptedCalls then(Ending... endings) {
    if (isLastUsed) {
      script.clear();
      isLastUsed = false;
    }
    script.addAll(List.of(endings));
    return this;
  }

  /// The methods that were called, the service left out.
  List<String> asked() {
    return asked;
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    Ending next = nextEnding(method);
    try {
      return CompletableFuture.completedFuture(next.end());
    } catch (CallException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Ending nextEnding(String method) {
    asked.add(method.substring(method.indexOf('/') + 1));
    isLastUsed = script.size() == 1;
    return isLastUsed ? script.element() : script.remove();
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    ScriptedStream stream = new ScriptedStream();
    streams.add(stream);
    return stream;
  }

  /// Waits until the client has opened the next stream.
  ScriptedStream nextStream() throws InterruptedException {
    return ScriptedStream.within("a stream is opened", streams);
  }

  @Override
  public boolean renewToken(String refusal) {
    return refusal.endsWith(EtcdError.INVALID_AUTH_TOKEN.message()) && asked.add("renewToken");
  }

  @Override
  public void close() {}
}
