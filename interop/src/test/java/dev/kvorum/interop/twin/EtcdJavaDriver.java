package dev.kvorum.interop.twin;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.ibm.etcd.client.EtcdClient;
import com.ibm.etcd.client.kv.WatchUpdate;
import com.ibm.etcd.client.lease.PersistentLease;
import com.ibm.etcd.client.lease.PersistentLease.LeaseState;
import dev.kvorum.testing.Await;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// IBM's etcd-java, in the trial's own JVM.
final class EtcdJavaDriver implements Driver {
  private final Map<String, EtcdClient> clients = new ConcurrentHashMap<>();

  /// The library shuffles several endpoints, and stays with one member. On both twins, it must begin with the same.
  private static EtcdClient connect(String endpoints) {
    EtcdClient client = EtcdClient.forEndpoints(endpoints).withPlainText().build();
    if (endpoints.contains(",")) {
      try (EtcdClient first = connect(endpoints.substring(0, endpoints.indexOf(',')))) {
        while (memberOf(client) != memberOf(first)) {
          client.close();
          client = EtcdClient.forEndpoints(endpoints).withPlainText().build();
        }
      }
    }
    return client;
  }

  private static long memberOf(EtcdClient client) {
    ByteString key = ByteString.copyFromUtf8("any");
    return client.getKvClient().get(key).backoffRetry().timeout(Await.LONG.toMillis()).sync().getHeader().getMemberId();
  }

  @Override
  public void send(String endpoints, String command, Replies replies) {
    EtcdClient client = clients.computeIfAbsent(endpoints, EtcdJavaDriver::connect);
    String[] words = command.split(" ", -1);
    ByteString key = ByteString.copyFromUtf8(words[1]);
    int amount = words.length > 2 ? Integer.parseInt(words[2]) : 0;
    ListenableFuture<?> result =
        switch (words[0]) {
          case "put" -> client.getKvClient().put(key, ByteString.copyFrom(new byte[amount])).async();
          case "get" -> client.getKvClient().get(key).async();
          case "watch" -> watch(client, key, replies);
          case "lease" ->
              Futures.transformAsync(
                  lease(client, amount, replies), id -> client.getKvClient().put(key, key, id).async(), Runnable::run);
          case "lock" ->
              Futures.transformAsync(
                  lease(client, amount, replies),
                  // The default timeout of 10 s would end the wait.
                  id -> client.getLockClient().lock(key).withLease(id).timeout(Integer.MAX_VALUE).async(),
                  Runnable::run);
          default -> throw new IllegalArgumentException(command);
        };
    Futures.addCallback(result, new Answer(replies), Runnable::run);
  }

  private static ListenableFuture<?> watch(EtcdClient client, ByteString prefix, Replies replies) {
    Consumer<WatchUpdate> report =
        update -> {
          update.getEvents().forEach(event -> replies.accept("event", "" + event.getKv().getModRevision()));
          if (update.getEvents().isEmpty()) {
            replies.accept("error", "EmptyResponse");
          }
        };
    return client.getKvClient().watch(prefix).asPrefix().start(new Observer<>(report, replies));
  }

  /// The library's TTL is the sum of its two times.
  private static PersistentLease lease(EtcdClient client, int ttl, Replies replies) {
    int interval = Math.max(4, ttl / 3); // the library's least
    Consumer<LeaseState> report =
        state -> {
          if (state == LeaseState.EXPIRED) {
            replies.accept("ended", "expired");
          }
        };
    return client
        .getLeaseClient()
        .maintain()
        .keepAliveFreq(interval)
        .minTtl(ttl - interval)
        .start(new Observer<>(report, replies));
  }

  private static String describe(Throwable error) {
    return Status.fromThrowable(error).getCode() + " " + error.getMessage() + causeOf(error);
  }

  /// The library says only in a cause that a connection was refused.
  private static String causeOf(Throwable error) {
    return error.getCause() == null ? "" : ": " + error.getCause().getMessage();
  }

  private record Answer(Replies replies) implements FutureCallback<Object> {
    @Override
    public void onSuccess(@Nullable Object result) {
      replies.accept("ok", "");
    }

    @Override
    public void onFailure(Throwable error) {
      replies.accept("ended", describe(error));
    }
  }

  private record Observer<T>(Consumer<T> report, Replies replies) implements StreamObserver<T> {
    @Override
    public void onNext(T value) {
      report.accept(value);
    }

    @Override
    public void onError(Throwable error) {
      replies.accept("ended", describe(error));
    }

    @Override
    public void onCompleted() {
      replies.accept("ended", "completed");
    }
  }

  @Override
  public void close() {
    clients.values().forEach(EtcdClient::close);
  }
}
