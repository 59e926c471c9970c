package dev.kvorum.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import dev.kvorum.api.EtcdException;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.http.HttpExchange;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads the requests of a call from an HTTP body, as fast as the call asks for them.
///
/// In a request stream, each JSON value is one request. Otherwise the first value is the only request, and an empty
/// body is a request with default values. Owned by the connection's loop.
final class GatewayRequests implements HttpExchange.BodyReader {
  /// Room for base64, field names and white space. etcd reads JSON of any size, and limits only the message.
  private static final long JSON_BYTES_PER_MESSAGE_BYTE = 2;

  private final Descriptor type;
  private final boolean isStream;
  private final int messageBytesMax;
  private final JsonValues values = new JsonValues();
  private final CallAccount account;
  private final Receiver receiver;
  private int wanted;
  /// The bytes that have arrived since the previous request.
  private long pendingBytes;
  /// Asks for the next piece of the body; null if that has been done.
  private @Nullable Runnable readMore;
  private boolean bodyEnded;
  private boolean delivering;
  /// Whether the receiver gets no more requests.
  private boolean done;

  /// Takes the requests, encoded as protobuf.
  interface Receiver {
    void received(byte[] request);

    /// A request stream has ended.
    void requestsEnded();

    /// No further request follows.
    void malformed(EtcdException why);

    /// The JSON of a request is too large to be kept. No further request follows.
    void tooLarge(EtcdException why);
  }

  GatewayRequests(Descriptor type, boolean isStream, int messageBytesMax, CallAccount account, Receiver receiver) {
    this.type = type;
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
    if (pendingBytes > 0) {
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
    if (pendingBytes == 0) {
      account.nextRequest();
    }
    pendingBytes += piece.readableBytes();
    values.add(piece);
    readMore = next;
    if (!account.requestGrewTo(pendingBytes)) {
      stop();
    }
    deliver();
  }

  @Override
  public void ended() {
    bodyEnded = true;
    deliver();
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
    byte[] json = values.next();
    while (json == null && !isJsonTooLarge() && read()) {
      json = values.next();
    }
    if (json == null && isJsonTooLarge()) {
      done = true;
      receiver.tooLarge(EtcdException.receivedTooLarge(values.unfinishedBytes(), messageBytesMax));
      return false;
    }
    if (json == null && bodyEnded) {
      json = values.last();
      if (json == null) {
        endRequests();
      }
    }
    if (json == null) {
      return false;
    }
    byte[] request = JsonRequest.encoded(json, type);
    pendingBytes = 0;
    done = !isStream;
    receiver.received(request);
    return true;
  }

  private boolean isJsonTooLarge() {
    return values.unfinishedBytes() > JSON_BYTES_PER_MESSAGE_BYTE * messageBytesMax;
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
