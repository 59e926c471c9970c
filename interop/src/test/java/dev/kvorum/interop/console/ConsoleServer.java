package dev.kvorum.interop.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Settings;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// One member with the console, a client of it, and a browser.
final class ConsoleServer implements AutoCloseable {
  final Browser browser = new Browser();
  final Etcd etcd;
  private final Cluster cluster;
  private final String url;

  ConsoleServer(Path directory, String... flags) {
    String[] all = Stream.concat(Stream.of("--enable-ui", "--bcrypt-cost=4"), Stream.of(flags)).toArray(String[]::new);
    cluster = Cluster.start(directory, List.of(Program.underTest()), all);
    url = cluster.leader().clientUrl();
    etcd = Etcd.connect(Settings.of(url).timeout(Chromium.TIMEOUT));
  }

  String url() {
    return url;
  }

  /// @param address what follows `#/`
  void open(String address) {
    browser.open(url + "/ui/#/" + address);
    browser.run("return new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn)))");
  }

  /// The command line of Kvorum's `etcdctl` for this member.
  List<String> etcdctl(String... words) {
    String program = Program.underTest().executable().resolveSibling("etcdctl").toString();
    return Stream.concat(Stream.of(program, "--endpoints=" + url, "--command-timeout=60s"), Stream.of(words)).toList();
  }

  /// Each key without the prefix, `=` and its value.
  List<String> contents(String prefix) {
    return etcd.keys().get(KeyRange.prefix(prefix)).keyValues().stream()
        .map(found -> found.key().text().substring(prefix.length()) + "=" + found.text())
        .toList();
  }

  void awaitContents(String prefix, String... expected) {
    Browser.eventually(() -> assertThat(contents(prefix)).containsExactly(expected));
  }

  KeyValue stored(String key) {
    return etcd.keys().get(key).orElseThrow();
  }

  @Override
  public void close() {
    try (cluster; etcd) {
      browser.close();
    }
  }
}
