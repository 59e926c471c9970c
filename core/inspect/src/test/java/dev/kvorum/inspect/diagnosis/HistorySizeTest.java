package dev.kvorum.inspect.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.doctor.ClusterFacts;
import dev.kvorum.api.inspectpb.PeerFacts;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.request.Caller;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistorySizeTest {
  private static final List<PeerFacts> FULL =
      List.of(PeerFacts.newBuilder().setQuotaBytes(100).setInUseBytes(100).build());

  @TempDir Path directory;

  @Test
  void theSizeIsUnknownIfNoWorkerIsFreeInTimeAndTheLateSumIsDropped() throws Exception {
    CompletableFuture<MemberView> view = new CompletableFuture<>();
    BlockingQueue<Long> answers = new LinkedBlockingQueue<>();
    try (LiveMember live =
        LiveMember.start(
            LiveMember.config(directory),
            (local, actions) -> {
              view.complete(local);
              return List.of();
            })) {
      Inspection inspection = new Inspection(view.join());
      Runnable release = live.occupyWorkers();
      try {
        new HistorySize(inspection).measure(FULL, Runnable::run, answers::add);
        assertThat(answers.poll(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo(ClusterFacts.UNKNOWN);
      } finally {
        release.run();
      }
      // inspections run in order, so the sum is done before this one
      LiveMember.ask(reply -> inspection.read(Caller.LOCAL, reply, keys -> Encoded.wrap(new byte[0])));
      assertThat(answers).isEmpty();
    }
  }
}
