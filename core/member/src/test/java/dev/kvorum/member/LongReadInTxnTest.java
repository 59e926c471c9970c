package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LongReadInTxnTest {
  private static final int KEYS = 200;

  @TempDir Path directory;

  @Test
  void laterWritesDoNotWaitForTheRangeOfATxnAndDoNotShowInIt() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      for (int key = 1; key < KEYS; key++) {
        live.putSoon("key" + key, "old");
      }
      live.put("key" + KEYS, "old");
      Request.Range all = Request.Range.of(Bytes.utf8("key"), Bytes.utf8("kez"));
      Request.Put before = Request.Put.of(Bytes.utf8("key1"), Bytes.utf8("before"));
      Request.Put after = Request.Put.of(Bytes.utf8("key2"), Bytes.utf8("after"));
      Request.Txn txn = new Request.Txn(List.of(), List.of(before, keysOnly(all), after), List.of());

      Runnable release = live.occupyWorkers();
      CompletableFuture<byte[]> answer;
      try {
        answer = LiveMember.call(reply -> live.member.kv().txn(txn, Caller.LOCAL, reply));
        live.deleteAll();
        assertThat(answer).isNotDone();
      } finally {
        release.run();
      }

      TxnResponse response = TxnResponse.parseFrom(LiveMember.await(answer));
      RangeResponse range = response.getResponses(1).getResponseRange();
      assertThat(range.getKvsList()).hasSize(KEYS);
      assertThat(range.getKvsList())
          .filteredOn(kv -> kv.getModRevision() == response.getHeader().getRevision())
          .extracting(kv -> kv.getKey().toStringUtf8())
          .containsExactly("key1");
    }
  }

  /// Such a range is measured without a worker before it is proposed.
  private static Request.Range keysOnly(Request.Range range) {
    return new Request.Range(
        range.key(), range.rangeEnd(), 0, 0, Request.SortOrder.NONE, Request.SortTarget.KEY, false, true, false, 0, 0,
        0, 0);
  }
}
