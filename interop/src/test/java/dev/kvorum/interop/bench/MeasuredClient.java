package dev.kvorum.interop.bench;

import java.util.concurrent.CompletableFuture;

/// The measured operations, in the usual style of one client library and with its default settings.
interface MeasuredClient {
  void put(byte[] key, byte[] value) throws Exception;

  Object get(byte[] key) throws Exception;

  CompletableFuture<?> putAsync(byte[] key, byte[] value);

  CompletableFuture<?> getAsync(byte[] key);

  /// Waits for a lock with a new lease. The result releases both.
  AutoCloseable lock(String name) throws Exception;

  /// Loads a prefix into a sorted map, and returns the number of keys.
  int load(String prefix) throws Exception;
}
