package com.example.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;

/// The addresses of a service's instances, kept in etcd with jetcd.
public final class ServiceRegistry implements AutoCloseable {
  private final Client etcd;

  public ServiceRegistry(List<URI> endpoints) {
    etcd = Client.builder().endpoints(endpoints).build();
  }

  public void register(String service, String address) {
    etcd.getKVClient().put(bytes(prefix(service) + address), bytes(address)).join();
  }

  public List<String> addresses(String service) {
    GetOption prefix = GetOption.builder().isPrefix(true).build();
    return etcd.getKVClient().get(bytes(prefix(service)), prefix).join().getKvs().stream()
        .map(entry -> entry.getValue().toString(UTF_8))
        .toList();
  }

  /// Reports each address that is registered after this call.
  public Watch.Watcher onRegistration(String service, Consumer<String> listener) {
    long revision = etcd.getKVClient().get(bytes(prefix(service))).join().getHeader().getRevision();
    WatchOption option = WatchOption.builder().isPrefix(true).withNoDelete(true).withRevision(revision + 1).build();
    return etcd.getWatchClient()
        .watch(
            bytes(prefix(service)),
            option,
            response -> {
              for (WatchEvent event : response.getEvents()) {
                listener.accept(event.getKeyValue().getValue().toString(UTF_8));
              }
            });
  }

  private static String prefix(String service) {
    return "services/" + service + "/";
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  @Override
  public void close() {
    etcd.close();
  }
}
