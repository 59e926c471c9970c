package dev.kvorum.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.net.SpilledRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads the requests of a call from an HTTP body, as fast as the call asks for them.
///
/// In a request stream, each JSON value is one request. Otherwise the first value is the only request, and an empty
/// body is a request with default values. Owned by the connection's loop.
final class GatewayRequests implements HttpExchange.BodyReader {
  /// Room for a string that is still in base64. The JSON itself may have any size, as in etcd.
  private static final long HELD_BYTES_PER_MESSAGE_BYTE = 2;

  private final boolean isStream;
  private final int messageBytesMax;
  private final JsonValues values;
  private final CallAccount account;
  private final Receiver receiver;
  private int wanted;
  /// Whether input has arrived since the previous request.
  private boolean isArriving;
  /// Asks for the next piece of the body; null if that has been done.
  private @Nullable Runnable readMore;
  private boolean bodyEnded;
  private boolean delivering;
  /// The rest of the body, unparsed, while the call waits for memory.
  private @Nullable SpilledRequest spilled;
  /// Whether the receiver gets no more requests.
  private boolean done;

  /// Takes the requests, encoded as protobuf.
  interface Receiver {
    void received(byte[] request);

    SpilledRequest spillBody();

    /// See [CallAccount#awaitRoom].
    void awaitRoom(long requestBytes, Runnable then);

    /// A request stream has ended.
    void requestsEnded();

    /// No further request follows.
    void malformed(EtcdException why);

    /// An unfinished request is too large to be kept. No further request follows.
    void tooLarge(EtcdException why);
  }

  GatewayRequests(Descriptor type, boolean isStream, int messageBytesMax, CallAccount account, Receiver receiver) {
    this.values = new JsonValues(type);
    this.isStream = isStream;
    this.messageBytesMax = messageBytesMax;
    this.account = account;
    this.receiver = receiver;
  }

  void request(int count) {
    wanted += count;
    deliver();
  }

  /// The call has ended. The rest of the body may take long to arrive, so an unfinished request is dropped now.
  void stop() {
    done = true;
    readMore = null;
    values.release();
    if (spilled != null) {
      spilled.close();
    }
    if (isArriving) {
      account.nextRequest();
    }
  }

  @Override
  public boolean isPatient() {
    return isStream;
  }

  @Override
  public long unfinishedBytes() {
    return done || wanted == 0 ? 0 : values.unfinishedBytes();
  }

  @Override
  public void piece(ByteBuf piece, Runnable next) {
    if (done) {
      piece.release();
      next.run(); // a closed connection is noticed only by reading
      return;
    }
    if (!isArriving) {
      isArriving = true;
      account.nextRequest();
    }
    long bytes = (long) values.heldBytes() + piece.readableBytes();
    if (!account.requestGrewTo(bytes)) {
      stop();
    } else if (spilled == null && account.isWaiting() && bytes > CallAccount.KEPT_BYTES) {
      spilled = receiver.spillBody();
    }
    if (done) {
      piece(piece, next);
    } else if (spilled != null) {
      spill(spilled, piece, next);
    } else {
      values.add(piece);
      readMore = next;
      deliver();
    }
  }

  /// What has been parsed so far stays in memory.
  private void spill(SpilledRequest rest, ByteBuf piece, Runnable next) {
    Encoded bytes = Encoded.wrap(ByteBufUtil.getBytes(piece));
    piece.release();
    if (rest.size() > HELD_BYTES_PER_MESSAGE_BYTE * messageBytesMax) {
      account.refuse();
    }
    rest.add(bytes, next);
  }

  private void readSpilled(byte[] rest) {
    spilled = null;
    values.add(Unpooled.wrappedBuffer(rest));
    deliver();
  }

  @Override
  public void ended() {
    bodyEnded = true;
    SpilledRequest rest = spilled;
    if (rest == null) {
      deliver();
    } else if (!done) {
      receiver.awaitRoom((long) values.heldBytes() + rest.size(), () -> rest.read(this::readSpilled));
    }
  }

  @Override
  public void broken(IOException why) {
    done = true;
  }

  private void deliver() {
    if (delivering) {
      return;
    }
    delivering = true;
    try {
      while (!done && wanted > 0 && deliverNext()) {
        wanted--;
      }
    } catch (EtcdException malformed) {
      done = true;
      receiver.malformed(malformed);
    } finally {
      delivering = false;
    }
    if (done) {
      read();
    }
  }

  /// @return false if the next request has not arrived, or never will
  private boolean deliverNext() {
    byte[] request = values.next();
    while (request == null && !isTooLarge() && read()) {
      request = values.next();
    }
    if (request == null && isTooLarge()) {
      done = true;
      receiver.tooLarge(EtcdException.receivedTooLarge(values.unfinishedBytes(), messageBytesMax));
      return false;
    }
    if (request == null && bodyEnded) {
      request = values.last();
      if (request == null) {
        endRequests();
      }
    }
    if (request == null) {
      return false;
    }
    isArriving = false;
    done = !isStream;
    receiver.received(request);
    return true;
  }

  private boolean isTooLarge() {
    return values.unfinishedBytes() > HELD_BYTES_PER_MESSAGE_BYTE * messageBytesMax;
  }

  private void endRequests() {
    done = true;
    if (isStream) {
      receiver.requestsEnded();
    } else {
      receiver.received(new byte[0]);
    }
  }

  /// @return false if the next piece has already been asked for
  private boolean read() {
    Runnable next = readMore;
    readMore = null;
    if (next != null) {
      next.run();
    }
    return next != null;
  }
}
