package dev.kvorum.server.tls;

import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Caches a TLS context, and rebuilds it when its inputs change, which also drops the resumable sessions. The hosts of
/// the [KeyUsageFallback] have a context of their own. Any thread.
final class ContextCache {
  private final KeyUsageFallback fallback;
  private final AtomicReference<@Nullable Made> usual = new AtomicReference<>();
  private final AtomicReference<@Nullable Made> ofJdk = new AtomicReference<>();

  /// @param of compared by identity or by value, as their types have it
  private record Made(List<?> of, SslContext context) {}

  @FunctionalInterface
  interface Maker {
    SslContext make(boolean needsJdk) throws IOException;
  }

  ContextCache(KeyUsageFallback fallback) {
    this.fallback = fallback;
  }

  /// @param host the other side of the connection
  SslContext get(String host, List<?> of, Maker maker) throws IOException {
    boolean needsJdk = fallback.needsJdk(host);
    AtomicReference<@Nullable Made> last = needsJdk ? ofJdk : usual;
    Made known = last.get();
    if (known == null || !known.of.equals(of)) {
      known = new Made(of, maker.make(needsJdk));
      last.set(known);
    }
    return known.context;
  }
}
