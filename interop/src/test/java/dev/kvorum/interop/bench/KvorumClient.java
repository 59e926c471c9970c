package dev.kvorum.interop.bench;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Put;
import dev.kvorum.recipes.Mutex;
import dev.kvorum.recipes.PrefixCache;
import java.util.concurrent.CompletableFuture;

final class KvorumClient implements MeasuredClient {
  private final Etcd etcd;

  KvorumClient(String endpoint) {
    etcd = Etcd.connect(endpoint);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    etcd.keys().put(Bytes.of(key), Bytes.of(value));
  }

  @Override
  public Object get(byte[] key) {
    return etcd.keys().get(KeyRange.of(Bytes.of(key))).first().orElseThrow();
  }

  @Override
  public CompletableFuture<?> putAsync(byte[] key, byte[] value) {
    return etcd.keys().submit(Put.of(Bytes.of(key), Bytes.of(value)));
  }

  @Override
  public CompletableFuture<?> getAsync(byte[] key) {
    return etcd.keys().submit(Get.of(KeyRange.of(Bytes.of(key)))).thenApply(found -> found.first().orElseThrow());
  }

  @Override
  public AutoCloseable lock(String name) throws InterruptedException {
    return new Mutex(etcd, name).acquire();
  }

  @Override
  public int load(String prefix) {
    try (PrefixCache cache = PrefixCache.open(etcd, prefix)) {
      return cache.snapshot().size();
    }
  }
}
