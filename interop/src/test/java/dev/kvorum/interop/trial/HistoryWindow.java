package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Clients that read, write and watch the keys of a fresh prefix. Their history is judged by itself, and then dropped.
final class HistoryWindow implements AutoCloseable {
  private static final int KEY_CLIENTS = 4;
  private static final int WATCHERS = 2;
  private static final int JUDGE = 91;
  private static final String ALL_WINDOWS = "windows/";
  private static final Duration PAUSE = Duration.ofMillis(80);

  private final Node node;
  private final String prefix;
  private final History history = new History();
  private final ClientThreads askers = new ClientThreads();
  private final ClientThreads listeners = new ClientThreads();
  private final List<Watcher> watchers = new ArrayList<>();

  /// Deletes the keys of earlier windows, and starts the clients.
  ///
  /// @param number of this window
  HistoryWindow(EnduranceCluster members, int number, SplittableRandom random) {
    node = members.steady();
    prefix = ALL_WINDOWS + number + "/";
    DeleteRangeRequest earlier =
        DeleteRangeRequest.newBuilder().setKey(key(ALL_WINDOWS)).setRangeEnd(Watcher.endOf(ALL_WINDOWS)).build();
    long revision = untilAnswered(() -> new History().delete(JUDGE, node, earlier, 5_000)).revision();
    for (int i = 0; i < KEY_CLIENTS; i++) {
      askers.repeat("requests", PAUSE, new KeyClient(i, prefix, members, history, random.split())::step);
    }
    for (int i = 0; i < WATCHERS; i++) {
      Watcher watcher = new Watcher("watcher" + i, prefix, revision, members, random.split());
      watchers.add(watcher);
      listeners.repeat("watches", PAUSE, () -> watcher.follow(listeners::isOpen));
    }
  }

  /// Ends the clients with a last write, and judges what they saw. All members must be healthy.
  ///
  /// @throws Finding.Found when a promise was broken
  Verdict judge() {
    askers.finish();
    RangeRequest all = RangeRequest.newBuilder().setKey(key(prefix)).setRangeEnd(Watcher.endOf(prefix)).build();
    var _ = untilAnswered(() -> history.range(JUDGE, node, all, 5_000));
    PutRequest.Builder last = PutRequest.newBuilder().setKey(key(prefix + "end"));
    long end =
        untilAnswered(() -> history.put(JUDGE, node, last.setValue(history.freshValue(JUDGE)).build(), 5_000))
            .revision();
    Await.until("watchers get revision " + end, () -> watchers.stream().allMatch(each -> each.seen() >= end));
    listeners.finish();
    return PrefixRevisions.judge(history.operations(), watchers.stream().map(Watcher::watching).toList(), end);
  }

  private static ByteString key(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private Answer untilAnswered(Supplier<@Nullable Answer> request) {
    return Await.value(node + " answers", request::get);
  }

  @Override
  public void close() {
    askers.close();
    listeners.close();
  }
}
