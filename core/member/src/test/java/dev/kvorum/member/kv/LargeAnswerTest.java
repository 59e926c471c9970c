package dev.kvorum.member.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.state.ChunkedResponse;
import dev.kvorum.state.KvReader;
import dev.kvorum.state.ResponseCodec;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeAnswerTest {
  private final List<EtcdException> errors = new ArrayList<>();
  private int steps;
  private int ends;

  private final class Client implements Reply<Encoded>, StreamReply<Encoded> {
    @Override
    public StreamReply<Encoded> inPieces(int sizeBytes) {
      return this;
    }

    @Override
    public void refuse(EtcdException why) {
      errors.add(why);
    }

    @Override
    public boolean isReady() {
      return true;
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
}
