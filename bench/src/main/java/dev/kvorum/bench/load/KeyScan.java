package dev.kvorum.bench.load;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// Reads many keys of an idle server, in pages.
public final class KeyScan {
  private static final int PAGE_KEYS = 5_000;

  private KeyScan() {}

  /// All [Keys#REGISTRY] keys.
  public static void forEach(Endpoint server, Consumer<KeyValue> action) throws IOException {
    RangeRequest.Builder all = RangeRequest.newBuilder().setKey(Keys.REGISTRY.first()).setRangeEnd(Keys.REGISTRY.end());
    forEach(server, all.setLimit(PAGE_KEYS).build(), action);
  }

  public static void forEach(Endpoint server, RangeRequest firstPage, Consumer<KeyValue> action) throws IOException {
    RangeRequest.Builder request = firstPage.toBuilder();
    try (LoadLoop loop = new LoadLoop(server)) {
      Http2Connection connection = loop.connect();
      while (true) {
        byte[] response = loop.call(connection, Template.RANGE, request.build().toByteArray());
        RangeResponse page = RangeResponse.parseFrom(response);
        page.getKvsList().forEach(action);
        if (!page.getMore()) {
          return;
        }
        request.setKey(page.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
      }
    }
  }

  /// The number of keys, and a checksum of their names, values, versions and revisions.
  public static String summary(Endpoint server) throws IOException {
    AtomicInteger count = new AtomicInteger();
    CRC32C checksum = new CRC32C();
    forEach(
        server,
        each -> {
          count.incrementAndGet();
          checksum.update(each.toByteArray());
        });
    return "%,d keys with checksum %08x".formatted(count.get(), checksum.getValue());
  }
}
