package dev.kvorum.spring;

import static dev.kvorum.spring.EtcdProperties.duration;
import static dev.kvorum.spring.EtcdProperties.positive;
import static dev.kvorum.spring.EtcdProperties.require;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.ClientOptions;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import dev.kvorum.client.rpc.Endpoints;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.JksSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.Environment;

/// Creates clients from checked `etcd.*` properties.
record ClientFactory(Settings settings, ClientOptions options) {
  /// @param bundles finds an SSL bundle by its name
  static ClientFactory of(EtcdProperties properties, Function<String, SslBundle> bundles) {
    List<String> endpoints = Endpoints.split(properties.endpoints());
    require(!endpoints.isEmpty(), "etcd.endpoints", "", "At least one endpoint is required.");
    if (endpoints.stream().anyMatch(ClientFactory::mayHavePassword)) {
      // Spring Boot's report of an invalid property would print the password.
      throw new IllegalArgumentException("etcd.endpoints must not contain a login: set etcd.user and etcd.password");
    }
    Settings settings =
        Settings.of(endpoints.toArray(String[]::new)).timeout(positive("etcd.timeout", properties.timeout()));
    Duration pingTime = duration("etcd.keep-alive.time", properties.keepAlive().time());
    require(!pingTime.isNegative(), "etcd.keep-alive.time", pingTime, "The duration must not be negative.");
    ClientOptions options =
        ClientOptions.defaults()
            .namespace(orEmpty(properties.namespace()))
            .keepAlive(pingTime, positive("etcd.keep-alive.timeout", properties.keepAlive().timeout()));
    return new ClientFactory(withTls(withLogin(settings, properties), properties.ssl(), bundles), options);
  }

  /// For the time before beans exist. Only the SSL bundles that properties define are known then.
  static ClientFactory of(Environment environment) {
    Binder binder = Binder.get(environment);
    return of(binder.bindOrCreate("etcd", EtcdProperties.class), name -> bundle(binder, name));
  }

  ClientFactory withListener(ClientListener listener) {
    return new ClientFactory(settings, options.listener(listener));
  }

  Etcd connect() {
    try {
      return Etcd.connect(settings, options);
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException("etcd.endpoints", settings.endpoints(), e.getMessage());
    }
  }

  /// A user name alone in a URL is ignored, as by `etcdctl`.
  private static boolean mayHavePassword(String endpoint) {
    return !endpoint.startsWith("unix") && endpoint.contains("@") && !endpoint.matches("https?://[^:@]*@[^@]*");
  }

  private static SslBundle bundle(Binder binder, String name) {
    SslProperties.Bundles bundles = binder.bindOrCreate("spring.ssl", SslProperties.class).getBundle();
    PemSslBundleProperties pem = bundles.getPem().get(name);
    if (pem != null) {
      return PropertiesSslBundle.get(pem);
    }
    JksSslBundleProperties jks = bundles.getJks().get(name);
    if (jks != null) {
      return PropertiesSslBundle.get(jks);
    }
    throw new InvalidConfigurationPropertyValueException(
        "etcd.ssl.bundle", name, "The spring.ssl.bundle properties define no bundle with this name.");
  }

  private static Settings withLogin(Settings settings, EtcdProperties properties) {
    String user = orEmpty(properties.user());
    String password = orEmpty(properties.password());
    if (user.isEmpty() != password.isEmpty()) {
      // The user can be etcdctl's name:password, so the message has no value.
      throw new IllegalArgumentException("etcd.user and etcd.password must be set together");
    }
    return user.isEmpty() ? settings : settings.user(user, password);
  }

  private static Settings withTls(Settings settings, EtcdProperties.Ssl ssl, Function<String, SslBundle> bundles) {
    String bundle = orEmpty(ssl.bundle());
    boolean hasFiles = ssl.caCertificate() != null || ssl.certificate() != null || ssl.privateKey() != null;
    if (bundle.isEmpty() && !hasFiles) {
      return settings;
    }
    require(
        settings.endpoints().stream().noneMatch(endpoint -> endpoint.startsWith("http://")),
        "etcd.endpoints",
        settings.endpoints(),
        "etcd.ssl is set, but an http:// endpoint does not use TLS.");
    if (!bundle.isEmpty()) {
      require(!hasFiles, "etcd.ssl.bundle", bundle, "Set either a bundle or PEM files.");
      return settings.sslContext(bundles.apply(bundle).createSslContext());
    }
    if (ssl.caCertificate() != null) {
      settings = settings.caCertificate(readable("etcd.ssl.ca-certificate", ssl.caCertificate()));
    }
    if (ssl.certificate() == null && ssl.privateKey() == null) {
      return settings;
    }
    if (ssl.certificate() == null || ssl.privateKey() == null) {
      throw new IllegalArgumentException("etcd.ssl.certificate and etcd.ssl.private-key must be set together");
    }
    return settings.clientCertificate(
        readable("etcd.ssl.certificate", ssl.certificate()), readable("etcd.ssl.private-key", ssl.privateKey()));
  }

  private static Path readable(String property, File file) {
    if (file.getPath().contains("-----BEGIN")) {
      throw new IllegalArgumentException(property + " must name a file: for PEM text, use etcd.ssl.bundle");
    }
    require(file.canRead() && !file.isDirectory(), property, file, "The file is missing or not readable.");
    return file.toPath();
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }
}
