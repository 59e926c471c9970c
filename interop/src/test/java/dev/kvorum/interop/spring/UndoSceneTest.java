package dev.kvorum.interop.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.interop.console.Browser;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A mistake in the configuration reaches a running Spring application, and a developer undoes it in the console.
@LongTier
@Timeout(600)
class UndoSceneTest {
  @Test
  void fiveClicksGiveTheApplicationItsOldConfigurationBack(@TempDir Path directory) {
    ExampleService.build(false);
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, Program.underTest()), "--enable-ui");
        Etcd etcd = Etcd.connect(cluster.clientUrls());
        Browser browser = new Browser()) {
      etcd.keys().put("/config/prices.yaml", "price:\n  amount: 49\n");
      String endpoints = String.join(",", cluster.clientUrls());
      String source = "--spring.config.import=etcd:/config/prices.yaml";
      try (ExampleService prices = new ExampleService("prices", "prices", directory, endpoints, source)) {
        URI price = prices.url("/price");
        awaitAnswer(price, "49 EUR");
        etcd.keys().put("/config/prices.yaml", "price:\n  amount: 4900\n");
        awaitAnswer(price, "4900 EUR");

        browser.open(cluster.follower().clientUrl());
        List.of("Keys", "config/", "History").forEach(browser::click);
        browser.awaitText("Updated /config/prices.yaml price: − amount: 49 + amount: 4900");
        List.of("Undo", "Revert 1 key").forEach(browser::click);
        awaitAnswer(price, "49 EUR");

        browser.click("Services");
        browser.awaitText("prices 1 instance", "127.0.0.1:" + prices.port(), "Arrived");
      }
    }
  }

  private static void awaitAnswer(URI url, String start) {
    Browser.eventually(
        () -> {
          try (InputStream body = url.toURL().openStream()) {
            assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8)).startsWith(start);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
