package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.model.Answer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A client that reads and writes a few keys, which it shares with others, one request after another. It stays with a
/// member while that answers.
final class KeyClient {
  private static final int KEYS = 12;

  private final int number;
  private final String prefix;
  private final Cluster cluster;
  private final History history;
  private final SplittableRandom random;
  /// The revision at which it saw each key last: what it compares with before it sets one.
  private final Map<ByteString, Long> seen = new HashMap<>();
  private @Nullable Node favourite;

  KeyClient(int number, String prefix, Cluster cluster, History history, SplittableRandom random) {
    this.number = number;
    this.prefix = prefix;
    this.cluster = cluster;
    this.history = history;
    this.random = random;
  }

  /// One request.
  void step() {
    Node node = node();
    if (node != null && ask(node) == null) {
      favourite = null;
    }
  }

  private @Nullable Node node() {
    Node known = favourite;
    if (known == null || !known.isUp() || random.nextInt(50) == 0) {
      List<Node> up = cluster.up();
      known = up.isEmpty() ? null : up.get(random.nextInt(up.size()));
      favourite = known;
    }
    return known;
  }

  private @Nullable Answer ask(Node node) {
    ByteString key = ByteString.copyFromUtf8("%sk%02d".formatted(prefix, random.nextInt(KEYS)));
    long timeoutMillis = 500L << random.nextInt(4);
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> history.put(number, node, put(key), timeoutMillis);
      case 3, 4 -> compareAndPut(node, key, timeoutMillis);
      case 5 -> history.delete(number, node, DeleteRangeRequest.newBuilder().setKey(key).build(), timeoutMillis);
      default -> read(node, key, timeoutMillis);
    };
  }

  private PutRequest put(ByteString key) {
    return PutRequest.newBuilder().setKey(key).setValue(history.freshValue(number)).build();
  }

  private @Nullable Answer read(Node node, ByteString key, long timeoutMillis) {
    Answer answer = history.range(number, node, RangeRequest.newBuilder().setKey(key).build(), timeoutMillis);
    if (answer instanceof Answer.Ranged ranged) {
      seen.put(key, ranged.kvs().isEmpty() ? 0 : ranged.kvs().getFirst().mod());
    }
    return answer;
  }

  /// Sets the key if it is as this client saw it last, and else reads it.
  private @Nullable Answer compareAndPut(Node node, ByteString key, long timeoutMillis) {
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(seen.getOrDefault(key, 0L)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
            .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    Answer answer = history.txn(number, node, txn, timeoutMillis);
    if (answer instanceof Answer.Txn told) {
      if (told.succeeded()) {
        seen.put(key, told.revision());
      } else if (told.answers().getFirst() instanceof Answer.Ranged ranged) {
        seen.put(key, ranged.kvs().isEmpty() ? 0 : ranged.kvs().getFirst().mod());
      }
    }
    return answer;
  }
}
