package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.Message;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a message that was posted by itself. On the connection's loop.
final class MessageReceipt implements HttpExchange.BodyReader {
  private static final Logger LOG = LoggerFactory.getLogger(MessageReceipt.class);

  /// Far more than members send this way: a megabyte of entries, or one entry as large as requests may be.
  private static final int BODY_BYTES_MAX = 64 << 20;

  /// The answer to a message for which the memory has no room. Its sender tries again.
  static final String NO_MEMORY = "no memory for this raft message";

  private final LocalEnd local;
  private final HttpExchange exchange;
  private final ByteBuf body = Unpooled.buffer();
  private final MessageCharge charge;
  private boolean answered;

  MessageReceipt(LocalEnd local, HttpExchange exchange) {
    this.local = local;
    this.exchange = exchange;
    this.charge = new MessageCharge(local.memory());
  }

  @Override
  public void piece(ByteBuf piece, Runnable next) {
    int length = piece.readableBytes();
    if (length > BODY_BYTES_MAX - body.readableBytes()) {
      piece.release();
      refuse(413, "raft message too large", "longer than " + BODY_BYTES_MAX + " bytes");
    } else if (!charge.growTo(body.readableBytes() + length)) {
      piece.release();
      refuse(503, NO_MEMORY, "the memory for peers' requests is full");
    } else {
      body.writeBytes(piece);
      piece.release();
      next.run();
    }
  }

  @Override
  public void broken(IOException why) {
    if (!answered) {
      refuse(400, "error reading raft message", why.getMessage());
    }
  }

  @Override
  public void ended() {
    Message message;
    try {
      message = MessageCodec.decode(body.array(), body.arrayOffset(), body.readableBytes());
    } catch (WireFormatException e) {
      refuse(400, "error unmarshalling raft message", e.getMessage());
      return;
    }
    local.metrics().peerReceivedBytes.labels(MemberIds.toHex(message.from())).add(body.readableBytes());
    HttpAnswer refusal = refusal(local, message);
    if (refusal == null) {
      local.receive(message);
      refusal = HttpAnswer.empty(204);
    }
    answer(refusal);
  }

  private void answer(HttpAnswer answer) {
    answered = true;
    charge.release();
    exchange.answer(answer);
  }

  private void refuse(int status, String answer, @Nullable String why) {
    LOG.atWarn()
        .addKeyValue("local-member-id", local.hexId())
        .addKeyValue("error", why)
        .log("failed to read Raft message");
    local.countUnreadable(exchange.remote());
    answer(HttpAnswer.error(status, answer));
  }

  /// The response to a message that must be rejected; null when `message` is accepted.
  ///
  /// etcd rejects a message for another member with the status of a removal, which stops a sender that only has a wrong
  /// address. Kvorum uses a different status.
  static @Nullable HttpAnswer refusal(LocalEnd local, Message message) {
    if (local.member().isRemoved(message.from())) {
      LOG.atWarn()
          .addKeyValue("local-member-id", local.hexId())
          .addKeyValue("removed-member-id", MemberIds.toHex(message.from()))
          .log("rejected Raft message from removed member");
      return json(403, "cannot process message from removed member");
    }
    if (message.to() != local.member().memberId()) {
      LOG.atWarn()
          .addKeyValue("local-member-id", local.hexId())
          .addKeyValue("mismatch-member-id", MemberIds.toHex(message.to()))
          .log("rejected Raft message to mismatch member");
      return json(412, "cannot process message to mismatch member");
    }
    return null;
  }

  private static HttpAnswer json(int status, String message) {
    return HttpAnswer.of(status, "application/json", "{\"message\":\"" + message + "\"}");
  }
}
