package dev.kvorum.member.quota;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.kv.KvService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.WaitingTask;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Requests and quotas for the tests. In keys, each character is one byte.
final class Writes {
  private Writes() {}

  static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  static PrefixQuota keysMax(String prefix, long keys) {
    return new PrefixQuota(bytes(prefix), PrefixQuota.NO_LIMIT, keys, false, false);
  }

  static PrefixQuota bytesMax(String prefix, long bytes, boolean countsHistory) {
    return new PrefixQuota(bytes(prefix), bytes, PrefixQuota.NO_LIMIT, countsHistory, false);
  }

  /// @param size of the key and the value
  static Request.Put put(String key, int size) {
    return Request.Put.of(bytes(key), Bytes.wrap(new byte[size - key.length()]));
  }

  static Request.Put put(String key) {
    return put(key, key.length());
  }

  static Request.Put putSameValue(String key) {
    return new Request.Put(bytes(key), Bytes.EMPTY, 0, false, true, false);
  }

  static Request.DeleteRange delete(String key) {
    return Request.DeleteRange.of(bytes(key), Bytes.EMPTY);
  }

  static Request.Txn txn(Op... ops) {
    return new Request.Txn(List.of(), List.of(ops), List.of());
  }

  static Request.Txn ifAbsent(String key, Op then, Op otherwise) {
    Compare isAbsent = Compare.version(bytes(key), Compare.Result.EQUAL, 0);
    return new Request.Txn(List.of(isAbsent), List.of(then), List.of(otherwise));
  }

  /// With a condition that holds.
  static Request.Txn guarded(Op write) {
    return ifAbsent("absent", write, Request.Range.of(bytes("absent"), Bytes.EMPTY));
  }

  static Request.Put leased(Request.Put put, long lease) {
    return new Request.Put(put.key(), put.value(), lease, false, false, false);
  }

  static CompletableFuture<byte[]> send(LiveMember live, Op write) {
    KvService kv = live.member.kv();
    return LiveMember.call(
        reply -> {
          switch (write) {
            case Request.Put put -> kv.put(put, Caller.LOCAL, reply);
            case Request.DeleteRange delete -> kv.deleteRange(delete, Caller.LOCAL, reply);
            default -> kv.txn((Request.Txn) write, Caller.LOCAL, reply);
          }
        });
  }

  /// False if a quota has refused the write.
  static boolean isAccepted(CompletableFuture<byte[]> answer) throws InterruptedException {
    try {
      LiveMember.await(answer);
      return true;
    } catch (EtcdException refusal) {
      assertThat(refusal.text()).startsWith("etcdserver: quota exceeded: ");
      return false;
    }
  }

  static int countAccepted(List<CompletableFuture<byte[]>> answers) throws InterruptedException {
    int accepted = 0;
    for (CompletableFuture<byte[]> answer : answers) {
      accepted += isAccepted(answer) ? 1 : 0;
    }
    return accepted;
  }

  /// Sets the quotas, and waits for their measurement.
  static void limit(Quotas member, PrefixQuota... quotas) {
    member.set(List.of(quotas));
    awaitCurrent(member);
  }

  static void awaitCurrent(Quotas member) {
    CompletableFuture<byte[]> current = new CompletableFuture<>();
    member.loop().whenCurrent(
        new WaitingTask(Caller.LOCAL, () -> current.complete(new byte[0]), current::completeExceptionally));
    current.orTimeout(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS).join();
  }
}
