package dev.kvorum.client;

import java.lang.System.Logger.Level;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// The application's present TLS context, or the one before if it cannot be made, as while its files are replaced.
final class LastValidContext implements Supplier<SSLContext> {
  private final Supplier<SSLContext> source;
  private volatile SSLContext last;

  LastValidContext(Supplier<SSLContext> source) {
    this.source = source;
    this.last = initialized(source.get());
  }

  private static SSLContext initialized(SSLContext context) {
    context.getSocketFactory(); // throws otherwise
    return context;
  }

  @Override
  public SSLContext get() {
    try {
      last = initialized(source.get());
    } catch (RuntimeException e) {
      String message = "keeping the earlier certificates, because the new ones cannot be read: " + e;
      ClientLog.writeNow(Level.WARNING, message, null);
    }
    return last;
  }
}
