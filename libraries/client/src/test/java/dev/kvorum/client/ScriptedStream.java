package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A stream whose server is the test.
final class ScriptedStream implements CallStream {
  private static final int PATIENCE_SECONDS = 20;

  private final BlockingQueue<byte[]> sent = new LinkedBlockingQueue<>();
  private final BlockingQueue<ScriptedCalls.Ending> coming = new LinkedBlockingQueue<>();
  private volatile boolean isFinished;

  /// What a client asks of it: to watch from a revision on, or to stop.
  record Question(boolean isCreation, long id, long fromRevision) {
    private static Question read(byte[] message) throws WireFormatException {
      ProtoReader in = new ProtoReader(message);
      boolean isCreation = in.next() == 1;
      long id = 0;
      long from = 0;
      int outer = in.enter();
      for (int field = in.next(); field != 0; field = in.next()) {
        if (field == (isCreation ? 7 : 1)) {
          id = in.number();
        } else if (field == 3) {
          from = in.number();
        } else {
          in.skip();
        }
      }
      in.leave(outer);
      return new Question(isCreation, id, from);
    }
  }

  static <T> T within(String what, BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (next == null) {
      throw new AssertionError("not within " + PATIENCE_SECONDS + " s: " + what);
    }
    return next;
  }

  Question question() throws InterruptedException, WireFormatException {
    return Question.read(within("the client asks", sent));
  }

  /// Takes on the watch that is asked for next.
  Question create(long revision) throws InterruptedException, WireFormatException {
    Question question = question();
    if (!question.isCreation()) {
      throw new AssertionError("no creation: " + question);
    }
    answer(question.id(), revision, out -> out.flag(3, true));
    return question;
  }

  interface Fields {
    void write(ProtoWriter out);
  }

  void answer(long id, long revision, Fields fields) {
    ProtoWriter out = new ProtoWriter(64);
    ScriptedCalls.writeHeader(out, revision);
    out.number(2, id);
    fields.write(out);
    byte[] message = out.toByteArray();
    coming.add(() -> message);
  }

  /// Tells of keys put at a revision.
  void tell(long id, boolean isFragment, long revision, String... keys) {
    answer(
        id,
        revision,
        out -> {
          out.flag(7, isFragment);
          for (String key : keys) {
            writePut(out, revision, key, new byte[0]);
          }
        });
  }

  static void writePut(ProtoWriter out, long revision, String key, byte[] value) {
    int event = out.open(11);
    int keyValue = out.open(2);
    out.text(1, key);
    out.number(2, revision);
    out.number(3, revision);
    out.number(4, 1);
    out.bytes(5, value);
    out.close(keyValue);
    out.close(event);
  }

  /// Gives one response and ends. Like etcd's `grpc-proxy`, it drops the response if the client half-closes first.
  void answerOnce(ScriptedCalls.Ending response) {
    coming.add(() -> isFinished ? ScriptedCalls.failure(ScriptedCalls.LOST).end() : response.end());
    breakOff();
  }

  void expectProgressRequest() throws InterruptedException, WireFormatException {
    if (new ProtoReader(within("the client asks for progress", sent)).next() != 3) {
      throw new AssertionError("no progress request");
    }
  }

  void breakOff() {
    coming.add(ScriptedCalls.failure(ScriptedCalls.LOST));
  }

  @Override
  public void send(byte[] message) {
    sent.add(message);
  }

  @Override
  public void finish() {
    isFinished = true;
  }

  @Override
  public byte[] next() throws CallException, InterruptedException {
    return coming.take().end();
  }

  @Override
  public byte[] next(Duration patience) throws CallException, InterruptedException {
    return next();
  }

  @Override
  public void close() {
    coming.add(ScriptedCalls.failure(new CallException(GrpcCode.CANCELED, "context canceled", true)));
  }
}
