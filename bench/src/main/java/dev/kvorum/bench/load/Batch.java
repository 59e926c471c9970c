package dev.kvorum.bench.load;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.IntFunction;

/// So many calls, each answered exactly once, so many in flight at a time.
///
/// A call refused with `too many requests` or as UNAVAILABLE (a timeout among them) is made again a little later, as a
/// client would: servers that are behind say so. All that is done this way may be done twice.
public final class Batch {
  private static final int UNAVAILABLE = 14;
  private static final String TOO_MANY_REQUESTS = "too many requests";
  private static final long PAUSE_NANOS = 100_000_000;
  private static final long TURN_NANOS = 5_000_000;

  private final IntFunction<Template> requests;
  private final Answers answers;
  private final int count;
  private final ArrayDeque<Call> pausing = new ArrayDeque<>();
  private int next;
  private int answered;
  private int repeated;
  private String error = "";

  /// Gets the revision in the header of each answer.
  @FunctionalInterface
  public interface Answers {
    void accept(int index, long revision);
  }

  private Batch(int count, IntFunction<Template> requests, Answers answers) {
    this.answers = answers;
    this.count = count;
    this.requests = requests;
  }

  /// Makes `count` calls; `requests` gives the one of each number. Throws when one is refused for good, or when not all
  /// are answered within `secondsMax`.
  public static void run(
      Endpoint endpoint, int conns, int inflight, int count, long secondsMax, IntFunction<Template> requests)
      throws IOException {
    run(endpoint, conns, inflight, count, secondsMax, requests, (_, _) -> {});
  }

  public static void run(
      Endpoint endpoint,
      int conns,
      int inflight,
      int count,
      long secondsMax,
      IntFunction<Template> requests,
      Answers answers)
      throws IOException {
    Batch batch = new Batch(count, requests, answers);
    try (LoadLoop loop = new LoadLoop(endpoint)) {
      for (int i = 0; i < conns; i++) {
        Http2Connection connection = loop.connect();
        for (int j = 0; j < inflight; j++) {
          batch.new Call(connection).sendNext();
        }
      }
      batch.await(loop, System.nanoTime() + secondsMax * 1_000_000_000L);
    }
    if (!batch.error.isEmpty()) {
      throw new IOException("a call of the preparation failed: " + batch.error);
    }
    if (batch.answered < count) {
      throw new IOException("only " + batch.answered + " of " + count + " calls were answered in " + secondsMax + " s");
    }
    if (batch.repeated > 0) {
      System.out.println("    (" + batch.repeated + " calls were refused for the moment and made again)");
    }
  }

  private void await(LoadLoop loop, long deadline) throws IOException {
    while (answered < count && error.isEmpty() && System.nanoTime() < deadline) {
      loop.turn(TURN_NANOS);
      while (!pausing.isEmpty() && System.nanoTime() - pausing.peek().againAtNanos >= 0) {
        pausing.poll().send();
      }
    }
  }

  private final class Call extends GrpcStream {
    private final Http2Connection connection;
    private int index;
    private long againAtNanos;

    Call(Http2Connection connection) {
      super(true);
      this.connection = connection;
    }

    void sendNext() {
      if (next < count) {
        index = next++;
        send();
      }
    }

    void send() {
      requests.apply(index).send(connection, this, System.nanoTime());
    }

    @Override
    protected void onMessage(byte[] message, int length) throws WireFormatException {
      ProtoReader in = new ProtoReader(message, 0, length);
      if (in.find(Pb.TxnResponse.HEADER)) { // the same field in every response
        answers.accept(index, in.message().findNumber(Pb.ResponseHeader.REVISION));
      }
    }

    @Override
    protected void onEnd(int status, String text) {
      if (status == 0) {
        answered++;
        sendNext();
      } else if (status == UNAVAILABLE || text.contains(TOO_MANY_REQUESTS)) {
        repeated++;
        againAtNanos = System.nanoTime() + PAUSE_NANOS;
        pausing.add(this);
      } else {
        error = "status " + status + ", " + text;
      }
    }
  }
}
