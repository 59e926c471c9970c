package dev.kvorum.bench.large;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.bench.load.Batch;
import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.MeasuredCluster;
import java.io.IOException;
import java.util.Random;

/// The requests that fill the store of a [Large] row. They all go to one member.
final class LargeStore {
  static final Keys KEYS = Keys.REGISTRY;

  private static final long WORK_SECONDS_MAX = MeasuredCluster.WORK_LIMIT.toSeconds();

  private static final int TXN_PUTS_MAX = 100;
  private static final int TXN_BYTES_MAX = 100_000;
  private static final long LEASE_SECONDS = 1_000_000;

  private final Large options;
  private final MeasuredCluster server;
  private final ByteString value;

  LargeStore(Large options, MeasuredCluster server) {
    this.options = options;
    this.server = server;
    byte[] bytes = new byte[options.valueBytes()];
    new Random(1).nextBytes(bytes);
    this.value = UnsafeByteOperations.unsafeWrap(bytes);
  }

  /// Grants the leases, then puts every key. Each lease gets one key.
  void load() throws IOException {
    Batch.run(server.endpoint(), 10, 20, options.leases(), WORK_SECONDS_MAX, LargeStore::grant);
    put(options.keys(), 1);
    RangeRequest all =
        RangeRequest.newBuilder().setKey(KEYS.first()).setRangeEnd(KEYS.end()).setCountOnly(true).build();
    long count = RangeResponse.parseFrom(server.call(Template.RANGE, all)).getCount();
    if (count != options.keys()) {
      throw new IOException("the store has " + count + " keys instead of " + options.keys());
    }
  }

  private static Template grant(int index) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(index + 1L).setTTL(LEASE_SECONDS).build();
    return Template.fixed(Template.LEASE_GRANT, request);
  }

  /// Puts the keys number 0, `stride`, 2 × `stride` and so on, `count` in all, many in each transaction.
  void put(int count, int stride) throws IOException {
    int each = Math.clamp(TXN_BYTES_MAX / options.valueBytes(), 1, TXN_PUTS_MAX);
    Batch.run(
        server.endpoint(),
        4,
        2,
        Math.ceilDiv(count, each),
        WORK_SECONDS_MAX,
        index -> txn(index * each, Math.min(count, (index + 1) * each), stride));
  }

  private Template txn(int from, int to, int stride) {
    int keysPerLease = options.leases() == 0 ? 1 : options.keys() / options.leases();
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int key = from * stride; key < to * stride; key += stride) {
      boolean isLeased = key % keysPerLease == 0 && key / keysPerLease < options.leases();
      PutRequest.Builder put = PutRequest.newBuilder().setKey(KEYS.key(key)).setValue(value);
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put.setLease(isLeased ? key / keysPerLease + 1 : 0)));
    }
    return Template.fixed(Template.TXN, txn.build());
  }
}
