package dev.kvorum.spring;

import static dev.kvorum.spring.EtcdProperties.duration;
import static dev.kvorum.spring.EtcdProperties.positive;
import static dev.kvorum.spring.EtcdProperties.require;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.ClientOptions;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import dev.kvorum.client.rpc.Endpoints;
import dev.kvorum.client.rpc.SettingText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.StringUtils;

/// Creates clients from checked `etcd.*` properties.
record ClientFactory(Settings settings, ClientOptions options) {
  /// @param current has the login after a refresh of the properties
  /// @param bundles finds the present version of an SSL bundle by its name
  static ClientFactory of(
      EtcdProperties properties, Supplier<Binder> current, Function<String, Supplier<SslBundle>> bundles) {
    Settings settings =
        settings(
            properties.endpoints(), () -> current.get().bind("etcd.user", String.class).orElse(null),
            () -> current.get().bind("etcd.password", String.class).orElse(null));
    return of(ClientTls.configure(settings, properties.ssl(), bundles), properties);
  }

  static ClientFactory of(EtcdProperties properties, EtcdConnectionDetails details) {
    Settings settings = settings(details.getEndpoints(), details::getUser, details::getPassword);
    Supplier<SslBundle> bundle = () -> Objects.requireNonNull(details.getSslBundle(), "the SSL bundle is gone");
    return of(details.getSslBundle() == null ? settings : ClientTls.withBundle(settings, bundle), properties);
  }

  /// For the imports, which are read before beans exist. Only the SSL bundles that properties define are known then.
  static ClientFactory of(ConfigurableEnvironment environment) {
    return of(
        EtcdProperties.of(environment), () -> ImportedProperties.binderWithoutImports(environment),
        name -> ClientTls.bundleOfProperties(environment, name));
  }

  private static ClientFactory of(Settings settings, EtcdProperties properties) {
    Duration pingTime = duration("etcd.keep-alive.time", properties.keepAlive().time());
    require(!pingTime.isNegative(), "etcd.keep-alive.time", pingTime, "The duration must not be negative.");
    ClientOptions options =
        ClientOptions.defaults()
            .namespace(orEmpty(properties.namespace()))
            .keepAlive(pingTime, positive("etcd.keep-alive.timeout", properties.keepAlive().timeout()));
    return new ClientFactory(
        withTokenFile(settings, properties).timeout(positive("etcd.timeout", properties.timeout())), options);
  }

  private static Settings withTokenFile(Settings settings, EtcdProperties properties) {
    String file = SettingText.trim(orEmpty(properties.tokenFile()));
    require(file.isEmpty() || settings.credentials() == null, "etcd.token-file", file, "It excludes etcd.user.");
    return file.isEmpty() ? settings : settings.tokenFile(Path.of(file));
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

  private static Settings settings(
      List<String> listed, Supplier<@Nullable String> user, Supplier<@Nullable String> password) {
    List<String> endpoints = Endpoints.split(listed);
    require(!endpoints.isEmpty(), "etcd.endpoints", "", "At least one endpoint is required.");
    if (endpoints.stream().anyMatch(ClientFactory::mayHavePassword)) {
      // Spring Boot's report of an invalid property would print the password.
      throw new IllegalArgumentException("etcd.endpoints must not contain a login: set etcd.user and etcd.password");
    }
    boolean hasUser = StringUtils.hasLength(user.get());
    if (hasUser != StringUtils.hasLength(password.get())) {
      // The user can be etcdctl's name:password, so the message has no value.
      throw new IllegalArgumentException("etcd.user and etcd.password must be set together");
    }
    Settings settings = Settings.of(endpoints.toArray(String[]::new));
    return hasUser ? settings.user(() -> orEmpty(user.get()), () -> orEmpty(password.get())) : settings;
  }

  /// A user name alone in a URL is ignored, as by `etcdctl`.
  private static boolean mayHavePassword(String endpoint) {
    return !endpoint.startsWith("unix") && endpoint.contains("@") && !endpoint.matches("https?://[^:@]*@[^@]*");
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }
}
