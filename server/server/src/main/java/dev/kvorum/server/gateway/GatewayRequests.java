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
  private final Descriptor type;
  private final boolean isStream;
  private final JsonValues values;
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
  }

  GatewayRequests(Descriptor type, boolean isStream, int jsonBytesMax, CallAccount account, Receiver receiver) {
    this.type = type;
    this.isStream = isStream;
    this.values = new JsonValues(jsonBytesMax);
    this.account = account;
    this.receiver = receiver;
  }

  void request(int count) {
    wanted += count;
    deliver();
  }

  /// The call has ended.
  void stop() {
    done = true;
    readMore = null;
  }

  void release() {
    stop();
    values.release();
  }

  @Override
  public boolean isPatient() {
    return isStream;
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
      release();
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
    while (json == null && read()) {
      json = values.next();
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
