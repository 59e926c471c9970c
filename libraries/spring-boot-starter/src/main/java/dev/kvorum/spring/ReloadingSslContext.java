package dev.kvorum.spring;

import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.springframework.boot.ssl.SslBundle;

/// Gives each new connection the present version of an SSL bundle, or the last one that could be read.
final class ReloadingSslContext extends SSLContextSpi {
  private static final System.Logger LOG = System.getLogger(ReloadingSslContext.class.getName());

  private final Supplier<SslBundle> bundle;
  private volatile SSLContext last;

  private ReloadingSslContext(Supplier<SslBundle> bundle) {
    this.bundle = bundle;
    this.last = bundle.get().createSslContext();
  }

  static SSLContext of(Supplier<SslBundle> bundle) {
    ReloadingSslContext reloading = new ReloadingSslContext(bundle);
    return new SSLContext(reloading, reloading.last.getProvider(), reloading.last.getProtocol()) {};
  }

  /// The client calls only this method, once for each connection.
  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    try {
      last = bundle.get().createSslContext();
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "Keeping the earlier certificates for etcd, because the new ones cannot be read: " + e);
    }
    return last.getSocketFactory();
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
    throw new UnsupportedOperationException("the bundle initializes the context");
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    return last.getServerSocketFactory();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return last.createSSLEngine();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return last.createSSLEngine(host, port);
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return last.getServerSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return last.getClientSessionContext();
  }
}
