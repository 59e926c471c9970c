package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails a test after which a thread of Kvorum, or a shared thread of the client, is running that was not before.
final class Leftovers implements BeforeEachCallback, AfterEachCallback {
  private Set<Thread> before = Set.of();

  @Override
  public void beforeEach(ExtensionContext context) {
    before = Thread.getAllStackTraces().keySet();
  }

  List<String> newThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread))
        .map(Thread::getName)
        .toList();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    assertThat(newThreads()).noneMatch(name -> name.startsWith("kvorum-") || name.startsWith("etcd-client-"));
  }
}
