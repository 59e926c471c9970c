package dev.kvorum.interop.bench;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.options.GetOption;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

final class JetcdClient implements MeasuredClient {
  private static final int TTL_SECONDS = 60;

  private final Client client;
  private final KV keys;

  JetcdClient(String endpoint) {
    client = Client.builder().endpoints(endpoint).maxInboundMessageSize(Integer.MAX_VALUE).build();
    keys = client.getKVClient();
  }

  @Override
  public void put(byte[] key, byte[] value) throws Exception {
    putAsync(key, value).get();
  }

  @Override
  public Object get(byte[] key) throws Exception {
    return getAsync(key).get();
  }

  @Override
  public CompletableFuture<?> putAsync(byte[] key, byte[] value) {
    return keys.put(ByteSequence.from(key), ByteSequence.from(value));
  }

  @Override
  public CompletableFuture<?> getAsync(byte[] key) {
    return keys.get(ByteSequence.from(key)).thenApply(found -> found.getKvs().getFirst());
  }

  @Override
  public AutoCloseable lock(String name) throws Exception {
    long lease = client.getLeaseClient().grant(TTL_SECONDS).get().getID();
    client.getLockClient().lock(ByteSequence.from(name, StandardCharsets.UTF_8), lease).get();
    return () -> client.getLeaseClient().revoke(lease).get();
  }

  /// jetcd has no cache and no paging, so this is one request.
  @Override
  public int load(String prefix) throws Exception {
    Map<String, KeyValue> sorted = new TreeMap<>();
    GetOption all = GetOption.builder().isPrefix(true).build();
    for (KeyValue found : keys.get(ByteSequence.from(prefix, StandardCharsets.UTF_8), all).get().getKvs()) {
      sorted.put(found.getKey().toString(StandardCharsets.UTF_8), found);
    }
    return sorted.size();
  }
}
