package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.DeleteRangeResponse;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.RangeStreamResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.ResponseOp;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.proxy.PrefixRemoval.Type;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PrefixRemovalTest {
  private static final String PREFIX = "ns/";
  private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(7).build();

  /// @param response builds a response with these key values
  private static void assertRemoves(Type type, Function<KeyValue, MessageLite> response) {
    // Around 128 bytes, a length takes one byte less afterwards. From 512 bytes on, a writer may keep a reference.
    for (int valueBytes = 0; valueBytes < 600; valueBytes++) {
      for (String key : List.of("", "k")) {
        KeyValue.Builder kv = KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes])).setVersion(2);
        byte[] stored = response.apply(kv.setKey(ByteString.copyFromUtf8(PREFIX + key)).build()).toByteArray();
        byte[] seen = response.apply(kv.setKey(ByteString.copyFromUtf8(key)).build()).toByteArray();

        assertThat(PrefixRemoval.from(type, PREFIX.length()).apply(stored)).isEqualTo(seen);
      }
    }
  }

  private static RangeResponse range(KeyValue kv) {
    return RangeResponse.newBuilder().setHeader(HEADER).addKvs(kv).addKvs(kv).setMore(true).setCount(3).build();
  }

  private static TxnResponse txn(KeyValue kv) {
    return TxnResponse.newBuilder()
        .setSucceeded(true)
        .addResponses(ResponseOp.newBuilder().setResponseRange(range(kv)))
        .addResponses(ResponseOp.newBuilder().setResponsePut(PutResponse.newBuilder().setPrevKv(kv)))
        .addResponses(ResponseOp.newBuilder().setResponsePut(PutResponse.getDefaultInstance()))
        .addResponses(ResponseOp.newBuilder().setResponseDeleteRange(DeleteRangeResponse.newBuilder().addPrevKvs(kv)))
        .build();
  }

  @Test
  void aNestedTransactionEqualsOneThatNeverHadThePrefix() {
    assertRemoves(
        Type.TXN, kv -> txn(kv).toBuilder().addResponses(ResponseOp.newBuilder().setResponseTxn(txn(kv))).build());
  }

  @Test
  void soDoChunksOfARangeAndEvents() {
    assertRemoves(Type.RANGE_STREAM, kv -> RangeStreamResponse.newBuilder().setRangeResponse(range(kv)).build());
    assertRemoves(
        Type.WATCH,
        kv -> WatchResponse.newBuilder().setWatchId(1).addEvents(Event.newBuilder().setKv(kv).setPrevKv(kv)).build());
  }

  @Test
  void aTruncatedResponseIsAnError() {
    byte[] whole = range(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("ns/k")).build()).toByteArray();

    assertThatThrownBy(() -> PrefixRemoval.from(Type.RANGE, PREFIX.length()).apply(Arrays.copyOf(whole, 8)))
        .hasMessageStartingWith("INTERNAL: the member's response is malformed");
  }
}
