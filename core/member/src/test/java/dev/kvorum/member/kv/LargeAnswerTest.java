package dev.kvorum.member.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.state.ChunkedResponse;
import dev.kvorum.state.KvReader;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeAnswerTest {
  private final List<EtcdException> errors = new ArrayList<>();
  private int steps;
  private int ends;

  private final class Client implements Reply<Encoded>, StreamReply<Encoded> {
    volatile boolean isReading = true;
    volatile boolean hasBegun;

    @Override
    public StreamReply<Encoded> inPieces(int sizeBytes) {
      hasBegun = true;
      return this;
    }

    @Override
    public void refuse(EtcdException why) {
      errors.add(why);
    }

    @Override
    public boolean takesPieces(boolean areNested) {
      return true;
    }

    @Override
    public boolean isReady() {
      return isReading;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void complete(Encoded answer) {}

    @Override
    public void complete() {}

    @Override
    public void next(Encoded answer) {}

    @Override
    public void onReady(Runnable callback) {}
  }

  /// For a write, `too many requests` would say that nothing was written.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aRefusedStepNeverReachesTheClientWithItsOwnStatus(int acceptedSteps, @TempDir Path directory) throws Exception {
    PacedAnswer.Workers workers =
        (step, refuse) -> {
          if (steps++ < acceptedSteps) {
            step.run();
          } else {
            refuse.accept(MemoryBudget.refusal());
          }
        };
    try (LiveMember live = LiveMember.start(directory)) {
      live.put("k", "v");
      try (KvView view = live.member.view()) {
        var begun = KvReader.beginRange(view, Request.Range.of(Bytes.utf8("a"), Bytes.utf8("z")));
        ChunkedResponse response = new ChunkedResponse(begun, new ResponseCodec.Responder(1, 2, 3), null);
        ChunkMemory chunks = new ChunkMemory(new AnswerMemory(live.member.fairness()), Caller.LOCAL);
        new LargeAnswer(response, chunks, workers, new Client(), why -> Reply.APPLIED, () -> ends++).start();
      }
    }

    assertThat(errors).containsExactly(Reply.APPLIED);
    assertThat(ends).isOne();
  }

  /// An old view keeps the values in memory that bolt had not committed.
  @Test
  void aResponseThatWaitsForItsClientGivesUpItsOldView(@TempDir Path directory) throws Exception {
    MemoryBudget memory = new MemoryBudget(32 << 20);
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), memory)) {
      String value = "v".repeat(600_000);
      live.put("k1", value);
      live.put("k2", value);
      Client client = new Client();
      client.isReading = false;
      WeakReference<KvView> old = newestView(live);
      live.member.kv().range(Request.Range.of(Bytes.utf8("k"), Bytes.utf8("l")), Caller.LOCAL, client);
      Await.until("the response has begun", () -> client.hasBegun);

      for (long bytes = 0; bytes < memory.share(Part.WRITES) / 2; bytes += value.length()) {
        live.put("other", value);
      }

      Await.until("the old view is collected", () -> isCollected(old));
      assertThat(live.member.kv().largeReadsRunning()).isOne();
    }
  }

  private static WeakReference<KvView> newestView(LiveMember live) {
    try (KvView view = live.member.view()) {
      return new WeakReference<>(view);
    }
  }

  private static boolean isCollected(WeakReference<KvView> view) {
    System.gc();
    return view.refersTo(null);
  }
}
