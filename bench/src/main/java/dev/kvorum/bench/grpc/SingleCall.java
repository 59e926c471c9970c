package dev.kvorum.bench.grpc;

import java.util.Arrays;

/// A call that [LoadLoop#await] waits for.
public class SingleCall extends GrpcStream {
  private static final int OPEN = -1;

  private byte[] response = new byte[0];
  private long bytes;
  private int status = OPEN;
  private String text = "";

  /// @param collects false counts the messages' bytes and discards them
  public SingleCall(boolean collects) {
    super(collects);
  }

  /// The last message of a call that collects.
  byte[] response() {
    return response;
  }

  /// Of all messages that were discarded.
  public long bytes() {
    return bytes;
  }

  public boolean hasEnded() {
    return status != OPEN;
  }

  public void requireSuccess(String path) throws RefusedException {
    if (status != 0) {
      throw new RefusedException(path, status, text);
    }
  }

  @Override
  protected void onPiece(byte[] data, int offset, int length) {
    bytes += length;
  }

  @Override
  protected void onMessage(byte[] message, int length) {
    response = Arrays.copyOf(message, length);
  }

  @Override
  protected void onEnd(int status, String text) {
    this.status = status;
    this.text = text;
  }
}
