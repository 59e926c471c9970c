package dev.kvorum.discovery;

import dev.kvorum.junit.EtcdMember;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/// Starts the service `orders` with all auto-configuration, and without a web server.
final class Applications {
  /// What Spring Boot sets when the web server has started.
  static final String WEB_SERVER = "local.server.port=8080";

  @EnableAutoConfiguration
  static class Orders {}

  private Applications() {}

  static ConfigurableApplicationContext start(EtcdMember member, String... properties) {
    SpringApplication application = new SpringApplication(Orders.class);
    application.setWebApplicationType(WebApplicationType.NONE);
    application.setDefaultProperties(
        Map.of(
            "etcd.endpoints", member.endpoint().toString(), "spring.main.banner-mode", "off",
            "spring.application.name", "orders", "server.address", "127.0.0.1", "etcd.discovery.shutdown-delay", "0"));
    return application.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
  }
}
