package dev.kvorum.spring;

import static dev.kvorum.spring.EtcdProperties.require;

import dev.kvorum.client.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.JksSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;

/// Applies the `etcd.ssl.*` properties to the settings of a client.
final class ClientTls {
  private ClientTls() {}

  static Settings configure(Settings settings, EtcdProperties.Ssl ssl, Function<String, Supplier<SslBundle>> bundles) {
    String bundle = Objects.requireNonNullElse(ssl.bundle(), "");
    boolean hasFiles =
        Stream.of(ssl.caCertificate(), ssl.certificate(), ssl.privateKey()).anyMatch(StringUtils::hasLength);
    if (bundle.isEmpty() && !hasFiles) {
      return settings;
    }
    require(
        settings.endpoints().stream().noneMatch(endpoint -> endpoint.startsWith("http://")),
        "etcd.endpoints",
        settings.endpoints(),
        "etcd.ssl is set, but an http:// endpoint does not use TLS.");
    if (bundle.isEmpty()) {
      return withPem(settings, ssl);
    }
    require(!hasFiles, "etcd.ssl.bundle", bundle, "Set either a bundle or PEM files.");
    return withBundle(settings, bundles.apply(bundle));
  }

  /// Each new connection gets the present version of the bundle.
  static Settings withBundle(Settings settings, Supplier<SslBundle> bundle) {
    return settings.sslContext(() -> bundle.get().createSslContext());
  }

  /// A bundle of `spring.ssl.bundle.*`, without Spring Boot's beans. With `reload-on-update`, each call reads it.
  static Supplier<SslBundle> bundleOfProperties(Environment environment, String name) {
    SslProperties.Bundles bundles = Binder.get(environment).bindOrCreate("spring.ssl", SslProperties.class).getBundle();
    ResourceLoader loader = ApplicationResourceLoader.get();
    PemSslBundleProperties pem = bundles.getPem().get(name);
    if (pem != null) {
      return readOnceUnless(pem.isReloadOnUpdate(), () -> PropertiesSslBundle.get(pem, loader));
    }
    JksSslBundleProperties jks = bundles.getJks().get(name);
    if (jks != null) {
      return readOnceUnless(jks.isReloadOnUpdate(), () -> PropertiesSslBundle.get(jks, loader));
    }
    throw new InvalidConfigurationPropertyValueException(
        "etcd.ssl.bundle", name, "The spring.ssl.bundle properties define no bundle with this name.");
  }

  private static Supplier<SslBundle> readOnceUnless(boolean reloads, Supplier<SslBundle> reader) {
    return reloads ? reader : SingletonSupplier.of(reader);
  }

  private static Settings withPem(Settings settings, EtcdProperties.Ssl ssl) {
    if (StringUtils.hasLength(ssl.certificate()) != StringUtils.hasLength(ssl.privateKey())) {
      throw new IllegalArgumentException("etcd.ssl.certificate and etcd.ssl.private-key must be set together");
    }
    ResourceLoader loader = ApplicationResourceLoader.get();
    Resource authorities = find(loader, "etcd.ssl.ca-certificate", ssl.caCertificate());
    Resource certificate = find(loader, "etcd.ssl.certificate", ssl.certificate());
    Resource key = find(loader, "etcd.ssl.private-key", ssl.privateKey());
    if (Stream.of(authorities, certificate, key).anyMatch(resource -> resource != null && !resource.isFile())) {
      // The client itself reads only files, and a resource in a jar is none.
      PemSslBundleProperties pem = new PemSslBundleProperties();
      pem.getTruststore().setCertificate(ssl.caCertificate());
      pem.getKeystore().setCertificate(ssl.certificate());
      pem.getKeystore().setPrivateKey(ssl.privateKey());
      return withBundle(settings, () -> PropertiesSslBundle.get(pem, loader));
    }
    Settings trusting = authorities == null ? settings : settings.caCertificate(path(authorities));
    return certificate == null || key == null ? trusting : trusting.clientCertificate(path(certificate), path(key));
  }

  private static @Nullable Resource find(ResourceLoader loader, String property, @Nullable String location) {
    if (location == null || location.isEmpty()) {
      return null;
    }
    if (location.contains("-----BEGIN")) {
      throw new IllegalArgumentException(property + " must name a file: for PEM text, use etcd.ssl.bundle");
    }
    Resource resource = loader.getResource(location);
    require(resource.isReadable(), property, location, "The file is missing or not readable.");
    return resource;
  }

  private static Path path(Resource resource) {
    try {
      return resource.getFile().toPath();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
