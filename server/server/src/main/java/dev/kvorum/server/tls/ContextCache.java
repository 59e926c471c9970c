package dev.kvorum.server.tls;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Caches a TLS context, and rebuilds it when its inputs change, which also drops the resumable sessions. Any thread.
final class ContextCache {
  private volatile @Nullable Made last;

  /// @param of compared by identity or by value, as their types have it
  private record Made(List<?> of, SslContext context) {}

  @FunctionalInterface
  interface Maker {
    SslContext make() throws IOException;
  }

  SslContext get(List<?> of, Maker maker) throws IOException {
    Made known = last;
    if (known == null || !known.of.equals(of)) {
      known = new Made(of, maker.make());
      last = known;
    }
    return known.context;
  }
}
