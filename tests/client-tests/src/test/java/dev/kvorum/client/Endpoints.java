package dev.kvorum.client;

import dev.kvorum.embed.Kvorum;
import java.net.URI;

/// These tests reach their servers through sockets, because the client's transport is under test, too.
final class Endpoints {
  private Endpoints() {}

  static String[] of(Kvorum cluster) {
    return cluster.listen().stream().map(URI::toString).toArray(String[]::new);
  }
}
