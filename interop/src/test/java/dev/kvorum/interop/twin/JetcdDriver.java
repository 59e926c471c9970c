package dev.kvorum.interop.twin;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.EtcdException;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/// jetcd, in the trial's own JVM.
final class JetcdDriver implements Driver {
  private final Map<String, Client> clients = new ConcurrentHashMap<>();

  @Override
  public void send(String endpoints, String command, Replies replies) {
    Client client = clients.computeIfAbsent(endpoints, _ -> Client.builder().endpoints(endpoints.split(",")).build());
    String[] words = command.split(" ");
    ByteSequence key = ByteSequence.from(words[1], StandardCharsets.UTF_8);
    int amount = words.length > 2 ? Integer.parseInt(words[2]) : 0;
    CompletableFuture<?> result =
        switch (words[0]) {
          case "put" -> client.getKVClient().put(key, ByteSequence.from(new byte[amount]));
          case "get" -> client.getKVClient().get(key);
          case "watch" -> watch(client, key, replies);
          case "lease" ->
              lease(client, amount, replies)
                  .thenCompose(id -> client.getKVClient().put(key, key, PutOption.builder().withLeaseId(id).build()));
          case "lock" -> lease(client, amount, replies).thenCompose(id -> client.getLockClient().lock(key, id));
          default -> throw new IllegalArgumentException(command);
        };
    result.whenComplete(
        (_, error) -> replies.accept(error == null ? "ok" : "ended", error == null ? "" : describe(error)));
  }

  private static CompletableFuture<?> watch(Client client, ByteSequence prefix, Replies replies) {
    CompletableFuture<WatchResponse> created = new CompletableFuture<>();
    Watch.Listener listener =
        Watch.listener(
            response -> {
              response.getEvents().forEach(event -> replies.accept("event", "" + event.getKeyValue().getModRevision()));
              if (response.isCreatedNotify()) {
                created.complete(response);
              } else if (response.getEvents().isEmpty()) {
                replies.accept("error", "EmptyResponse");
              }
            },
            error -> replies.accept("error", describe(error)),
            () -> replies.accept("ended", "completed"));
    WatchOption option = WatchOption.builder().isPrefix(true).withCreateNotify(true).build();
    client.getWatchClient().watch(prefix, option, listener);
    return created;
  }

  private static CompletableFuture<Long> lease(Client client, int ttl, Replies replies) {
    var observer =
        Observers.<LeaseKeepAliveResponse>builder()
            .onError(error -> replies.accept("error", describe(error)))
            .onCompleted(() -> replies.accept("ended", "completed"))
            .build();
    return client
        .getLeaseClient()
        .grant(ttl)
        .thenApply(
            lease -> {
              client.getLeaseClient().keepAlive(lease.getID(), observer);
              return lease.getID();
            });
  }

  private static String describe(Throwable thrown) {
    Throwable error = thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    Enum<?> code = error instanceof EtcdException known ? known.getErrorCode() : Status.fromThrowable(error).getCode();
    return code + " " + error.getMessage();
  }

  @Override
  public void close() {
    clients.values().forEach(Client::close);
  }
}
