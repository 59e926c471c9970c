package dev.kvorum.bench.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.bench.grpc.GrpcStream;
import dev.kvorum.bench.grpc.Http2Connection;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.function.UnaryOperator;

/// A request encoded once, with its length prefix; before each send the key and the time stamp at the
/// head of its value are overwritten in place. Owner: the [LoadLoop] that sends it.
public final class Template {
  public static final String PUT = "/etcdserverpb.KV/Put";
  public static final String RANGE = "/etcdserverpb.KV/Range";
  public static final String TXN = "/etcdserverpb.KV/Txn";
  public static final String DELETE_RANGE = "/etcdserverpb.KV/DeleteRange";
  public static final String COMPACT = "/etcdserverpb.KV/Compact";
  public static final String LEASE_GRANT = "/etcdserverpb.Lease/LeaseGrant";

  /// The stamp is nanoseconds of the client's clock, big-endian.
  public static final int STAMP_BYTES = 8;

  /// The number of the key that stands for a range's end until that is chosen.
  private static final int END_MARK = 123_456_789;

  private static final byte[] STAMP_MARK = "\0stamp!\0".getBytes(StandardCharsets.US_ASCII);

  private static final VarHandle STAMP = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final String path;
  private final byte[] frame;
  private final Keys keys;
  private final int[] keysAt;
  private final int[] endsAt;
  private final int stampAt;
  private byte[] valuePool = new byte[0];
  private int valuePoolAt;

  private Template(String path, Keys keys, MessageLite request) {
    this.path = path;
    this.keys = keys;
    this.frame = GrpcStream.framed(request.toByteArray());
    this.keysAt = positions(frame, keys.key(0).toByteArray());
    this.endsAt = positions(frame, keys.key(END_MARK).toByteArray());
    int[] stamps = positions(frame, STAMP_MARK);
    this.stampAt = stamps.length == 0 ? -1 : stamps[0];
  }

  private Template(String path, MessageLite request) {
    this.path = path;
    this.keys = Keys.PLAIN;
    this.frame = GrpcStream.framed(request.toByteArray());
    this.keysAt = new int[0];
    this.endsAt = new int[0];
    this.stampAt = -1;
  }

  /// A request that is sent as it is.
  public static Template fixed(String path, MessageLite request) {
    return new Template(path, request);
  }

  public static Template put(int valueBytes) {
    return put(Keys.PLAIN, valueBytes);
  }

  public static Template put(Keys keys, int valueBytes) {
    return new Template(PUT, keys, putRequest(keys, valueBytes));
  }

  /// A put whose whole value changes with each [#setStamp].
  public static Template put(Keys keys, int valueBytes, Values values) {
    Template put = put(keys, valueBytes);
    put.valuePool = values.newPool();
    return put;
  }

  /// Compares the key's version in a way that always holds, then puts it.
  public static Template txn(int valueBytes) {
    Keys keys = Keys.PLAIN;
    return new Template(
        TXN,
        keys,
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(keys.key(0))
                    .setTarget(Compare.CompareTarget.VERSION)
                    .setResult(Compare.CompareResult.GREATER)
                    .setVersion(-1))
            .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest(keys, valueBytes)))
            .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(keys.key(0))))
            .build());
  }

  public static Template range(boolean serializable) {
    return new Template(
        RANGE, Keys.PLAIN, RangeRequest.newBuilder().setKey(key(0)).setSerializable(serializable).build());
  }

  /// The keys between two, which [#setSpan] chooses.
  public static Template span(Keys keys) {
    return new Template(
        RANGE, keys, RangeRequest.newBuilder().setKey(keys.key(0)).setRangeEnd(keys.key(END_MARK)).build());
  }

  /// Deletes the keys between two, which [#setSpan] chooses.
  public static Template deleteSpan(Keys keys) {
    return new Template(
        DELETE_RANGE,
        keys,
        DeleteRangeRequest.newBuilder().setKey(keys.key(0)).setRangeEnd(keys.key(END_MARK)).build());
  }

  /// A fixed request about all keys.
  public static Template all(Keys keys, UnaryOperator<RangeRequest.Builder> shape) {
    RangeRequest.Builder request = RangeRequest.newBuilder().setKey(keys.first()).setRangeEnd(keys.end());
    return new Template(RANGE, keys, shape.apply(request).build());
  }

  public static ByteString key(int index) {
    return Keys.PLAIN.key(index);
  }

  private static PutRequest putRequest(Keys keys, int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(valueBytes).nextBytes(value);
    System.arraycopy(STAMP_MARK, 0, value, 0, STAMP_BYTES);
    return PutRequest.newBuilder().setKey(keys.key(0)).setValue(ByteString.copyFrom(value)).build();
  }

  private static int[] positions(byte[] bytes, byte[] mark) {
    int[] found = new int[4];
    int count = 0;
    for (int at = 0; at + mark.length <= bytes.length; at++) {
      if (Arrays.equals(bytes, at, at + mark.length, mark, 0, mark.length)) {
        found[count++] = at;
      }
    }
    return Arrays.copyOf(found, count);
  }

  public byte[] frame() {
    return frame;
  }

  /// Stamps the request with `nanos`, and sends it as the whole of a call.
  public void send(Http2Connection connection, GrpcStream call, long nanos) {
    setStamp(nanos);
    connection.start(call, path, frame, true);
  }

  /// Makes this a request for key number `index` (0 to 10^9).
  public Template setKey(int index) {
    for (int at : keysAt) {
      keys.write(index, frame, at);
    }
    return this;
  }

  /// Makes this a request for the keys from number `first` up to, not including, number `end`.
  public Template setSpan(int first, int end) {
    for (int at : endsAt) {
      keys.write(end, frame, at);
    }
    return setKey(first);
  }

  /// Puts the time into the value, if the request has one; makes each value a new one, too.
  void setStamp(long nanos) {
    if (valuePool.length > 0) {
      int valueBytes = frame.length - stampAt; // the value is the last field of a put
      valuePoolAt = (valuePoolAt + valueBytes) % (valuePool.length - valueBytes);
      System.arraycopy(valuePool, valuePoolAt, frame, stampAt, valueBytes);
    }
    if (stampAt >= 0) {
      STAMP.set(frame, stampAt, nanos);
    }
  }

  /// The time that [#setStamp] put at the beginning of a value, which lies at `at`.
  static long readStamp(byte[] array, int at) {
    return (long) STAMP.get(array, at);
  }
}
