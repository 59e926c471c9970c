package dev.kvorum.client;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Answers `Range` from a sorted list, and adds up the keys that etcd would visit to count them.
final class CountingServer implements Calls {
  private final List<Bytes> keys;
  private long requests;
  private long counted;

  CountingServer(List<Bytes> keys) {
    this.keys = keys;
  }

  long requests() {
    return requests;
  }

  long counted() {
    return counted;
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    try {
      return CompletableFuture.completedFuture(range(new ProtoReader(request)));
    } catch (WireFormatException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private byte[] range(ProtoReader in) throws WireFormatException {
    int from = 0;
    int to = 0;
    long limit = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.RangeRequest.KEY -> from = position(Bytes.of(in.bytes()));
        case Pb.RangeRequest.RANGE_END -> {
          Bytes end = Bytes.of(in.bytes());
          to = end.equals(KeyRange.all().end()) ? keys.size() : position(end);
        }
        case Pb.RangeRequest.LIMIT -> limit = in.number();
        default -> in.skip();
      }
    }
    requests++;
    counted += to - from;
    ProtoWriter out = new ProtoWriter(1 << 10);
    ScriptedCalls.writeHeader(out, 1);
    for (Bytes key : keys.subList(from, (int) Math.min(to, from + limit))) {
      int pair = out.open(Pb.RangeResponse.KVS);
      out.bytes(Pb.KeyValue.KEY, key.array());
      out.close(pair);
    }
    out.flag(Pb.RangeResponse.MORE, to - from > limit);
    out.number(Pb.RangeResponse.COUNT, to - from);
    return out.toByteArray();
  }

  private int position(Bytes key) {
    int found = Collections.binarySearch(keys, key);
    return found < 0 ? -found - 1 : found;
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    throw new AssertionError("a paged read must open no stream, but has opened " + method);
  }

  @Override
  public void close() {}
}
