package dev.kvorum.fuzz;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The handlers behind [FrontTarget]. The first byte of a message selects the response. They check the order of their
/// events, and leave some work for later, as a member does.
final class FrontHandlers {
  private static final Encoded LARGE = Encoded.wrap(new byte[70_000]);

  private final List<Runnable> pending = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int openRequests;
  private long sentBytes;

  long sentBytes() {
    return sentBytes;
  }

  void runPending() {
    List<Runnable> due = List.copyOf(pending);
    pending.clear();
    due.forEach(Runnable::run);
  }

  void checkAllClosed() {
    if (openRequests != 0 || !violations.isEmpty()) {
      throw new AssertionError(openRequests + " requests are still open; violations: " + violations);
    }
  }

  CallListener start(Call call) {
    openRequests++;
    call.request(1);
    return new Responder(call);
  }

  void handle(HttpExchange exchange) {
    openRequests++;
    exchange.whenOver(() -> openRequests--);
    if (exchange.query().isGet()) {
      exchange.answer(HttpAnswer.plain(200, "page"));
      return;
    }
    exchange.read(
        new HttpExchange.BodyReader() {
          @Override
          public void piece(ByteBuf piece, Runnable next) {
            piece.release();
            pending.add(next);
          }

          @Override
          public void ended() {
            sentBytes += LARGE.size();
            pending.add(() -> exchange.answer(HttpAnswer.of(200, "a/b", LARGE.toByteArray())));
          }

          @Override
          public void broken(IOException why) {}
        });
  }

  private final class Responder implements CallListener {
    private final Call call;
    private int demand = 1;
    private boolean halfClosed;
    private boolean closed;

    Responder(Call call) {
      this.call = call;
    }

    @Override
    public void onMessage(byte[] message) {
      check(!closed && !halfClosed && demand-- > 0, "a message that was not requested");
      switch (message.length == 0 ? 0 : message[0] & 7) {
        case 0 -> call.close(GrpcCode.NOT_FOUND, "not found");
        case 1 -> respond(Encoded.wrap(message));
        case 2 -> pending.add(() -> respond(Encoded.wrap(message)));
        case 3 -> pending.add(() -> respond(LARGE));
        case 4 -> call.startMessage(1);
        case 5 -> call.closeConnection();
        default -> call.abort(GrpcCode.INTERNAL, "");
      }
    }

    private void respond(Encoded response) {
      sentBytes += response.size();
      call.send(response);
      demand++;
      call.request(1);
    }

    @Override
    public void onHalfClose() {
      check(!closed && !halfClosed, "a late or second half-close");
      halfClosed = true;
      pending.add(() -> call.close(GrpcCode.OK, ""));
    }

    @Override
    public void onReady() {
      check(!closed && call.isReady(), "ready, although the call is not");
    }

    @Override
    public void onClosed() {
      check(!closed, "a second close");
      closed = true;
      openRequests--;
    }

    /// Does not throw, because the front would catch the exception.
    private void check(boolean holds, String violation) {
      if (!holds) {
        violations.add(violation);
      }
    }
  }
}
