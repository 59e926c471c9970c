package dev.kvorum.bench.load;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;

/// One closed-loop lease: renewed again as soon as the last renewal is answered, on one long stream.
public final class KeepAliveCall extends GrpcStream {
  private static final String PATH = "/etcdserverpb.Lease/LeaseKeepAlive";

  private final Http2Connection connection;
  private final Tally tally;
  private final byte[] request;
  private long startNanos;

  public KeepAliveCall(Http2Connection connection, long leaseId, Tally tally) {
    super(true);
    this.connection = connection;
    this.tally = tally;
    this.request = framed(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build().toByteArray());
  }

  public void start() {
    startNanos = System.nanoTime();
    connection.start(this, PATH, request, false);
  }

  @Override
  protected void onMessage(byte[] message, int length) throws WireFormatException {
    tally.answered(System.nanoTime() - startNanos);
    if (new ProtoReader(message, 0, length).findNumber(Pb.LeaseKeepAliveResponse.TTL) == 0) {
      tally.refused(0, "the lease is gone");
    }
    startNanos = System.nanoTime();
    connection.send(this, request, false);
  }

  @Override
  protected void onEnd(int status, String text) {
    tally.refused(status, "the keep-alive stream ended: " + text);
  }
}
