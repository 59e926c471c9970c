package dev.kvorum.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.ApplyOutcome.Result;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.SeededTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LateReadsTest {
  private static final ResponseCodec.Responder RESPONDER = new ResponseCodec.Responder(1, 2, 3);

  @TempDir Path directory;

  private static StateOptions deferringAll(StateOptions options) {
    return new StateOptions(
        options.quota(), options.leaseTtlMinSeconds(), options.learnersMax(), options.persistCheckpoints(),
        options.bolt(), options.failpoints(), 0);
  }

  private static String text(ApplyOutcome outcome) {
    Response response = outcome.response();
    return response == null
        ? String.valueOf(outcome.refusal())
        : Bytes.wrap(ResponseCodec.encode(response, RESPONDER).toByteArray()).toString();
  }

  private static String inChunks(Result.Incomplete begun, @Nullable Supplier<KvView> newest, Random random)
      throws IOException {
    try (ChunkedResponse response = new ChunkedResponse(begun, RESPONDER, newest)) {
      boolean isMeasuring = true;
      while (isMeasuring) {
        isMeasuring = response.measure();
      }
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      while (response.hasNext()) {
        Encoded chunk = response.next(1 + random.nextInt(200), size -> random.nextInt(4) > 0);
        if (chunk != null) { // a chunk without room is read again
          all.write(chunk.toByteArray());
        }
      }
      assertThat(all.size()).isEqualTo(response.size());
      return Bytes.wrap(all.toByteArray()).toString();
    }
  }

  @SeededTest
  void aReadInChunksHasTheBytesOfTheWholeResponseWhileWritesGoOn(long seed) throws IOException {
    Random random = new Random(seed);
    RandomRequests requests = new RandomRequests(random, 25);
    int compared = 0;
    try (StateRig rig = new StateRig(directory.resolve("db"))) {
      for (int i = 0; i < 1_500; i++) {
        rig.apply(random.nextInt(20) == 0 ? requests.delete() : requests.put());
        rig.state.keys().publish();
        Request.Range range = requests.range();
        Request.Txn txn = new Request.Txn(List.of(requests.compare()), List.of(range, requests.range()), List.of());
        Response whole;
        Result.Incomplete begun;
        try (KvView view = rig.state.view()) {
          whole = i % 2 == 0 ? KvReader.range(view, range) : KvReader.txn(view, txn, use -> {});
          begun = i % 2 == 0 ? KvReader.beginRange(view, range) : KvReader.beginTxn(view, txn, use -> {});
        } catch (EtcdException futureRevision) {
          continue;
        }
        rig.apply(requests.put());
        rig.state.keys().publish();

        assertThat(inChunks(begun, rig.state::view, random))
            .as("%s", txn)
            .isEqualTo(Bytes.wrap(ResponseCodec.encode(whole, RESPONDER).toByteArray()).toString());
        compared++;
      }
    }
    assertThat(compared).isGreaterThan(1_000);
    new StateRig(directory.resolve("db")).close(); // an open view would keep the file locked
  }

  @SeededTest
  void readsThatRunAfterLaterWritesAndACompactionGiveTheResponseOfTheirMoment(long seed) throws IOException {
    Random random = new Random(seed);
    RandomRequests requests = new RandomRequests(random, 25);
    List<String> expected = new ArrayList<>();
    List<ApplyOutcome> outcomes = new ArrayList<>();
    try (StateRig atOnce = new StateRig(directory.resolve("at-once"));
        StateRig late = new StateRig(directory.resolve("late"), deferringAll(StateRig.OPTIONS))) {
      for (int index = 1; index <= 1_500; index++) {
        Request request =
            switch (random.nextInt(40)) {
              case 0 -> new Request.Compact(atOnce.state.keys().currentRevision(), false);
              case 1, 2 -> requests.delete();
              default -> random.nextBoolean() ? requests.put() : requests.txn(2);
            };
        ApplyOutcome direct = atOnce.state.applier().apply(index, 1, RequestHeader.of(index), request, true);
        expected.add(text(direct));
        outcomes.add(late.state.applier().apply(index, 1, RequestHeader.of(index), request, true));
        if (random.nextInt(50) == 0) {
          late.finishCompactions();
        }
      }
      assertThat(outcomes).filteredOn(outcome -> outcome.result() instanceof Result.Incomplete).isNotEmpty();

      for (int i = 0; i < outcomes.size(); i++) {
        ApplyOutcome outcome = outcomes.get(i);
        String actual =
            outcome.result() instanceof Result.Incomplete begun && random.nextBoolean()
                ? inChunks(begun, null, random)
                : text(outcome.completed());
        assertThat(actual).as("entry %d", i + 1).isEqualTo(expected.get(i));
      }
    }
    new StateRig(directory.resolve("late")).close(); // an open view would keep the file locked
  }

  @Test
  void aRequestPastTheQuotaClosesItsViews() throws IOException {
    Path file = directory.resolve("db");
    try (StateRig rig = new StateRig(file, deferringAll(StateRig.OPTIONS.withQuota(Quota.ofFlag(1))))) {
      Request.Put put = Request.Put.of(Bytes.utf8("b"), Bytes.utf8("1"));
      Request.Range range = Request.Range.of(Bytes.utf8("a"), Bytes.utf8("z"));

      ApplyOutcome outcome = rig.apply(new Request.Txn(List.of(), List.of(put, range), List.of()));

      assertThat(outcome.refusal()).extracting(EtcdException::error).isEqualTo(EtcdError.NO_SPACE);
    }
    new StateRig(file).close();
  }
}
