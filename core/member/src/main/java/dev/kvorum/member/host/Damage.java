package dev.kvorum.member.host;

import dev.kvorum.api.EtcdException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Whether a running member knows that its data is damaged. The first finding quarantines the member (ADR 17).
/// Thread-safe.
public final class Damage {
  private final CompletableFuture<String> finding = new CompletableFuture<>();
  private volatile boolean areFilesDeleted;

  /// Does not block.
  ///
  /// @param what names the file or the keys, but no value
  public void found(String what) {
    finding.complete(what);
  }

  public boolean isFound() {
    return finding.isDone();
  }

  /// The member runs on open files that have lost their names. That is no reason for a quarantine.
  public void filesDeleted() {
    areFilesDeleted = true;
  }

  /// Whether the member must not count towards a healthy majority.
  public boolean needsReplacement() {
    return areFilesDeleted || isFound();
  }

  /// The first finding, or null.
  public @Nullable String finding() {
    return isFound() ? finding.join() : null;
  }

  /// @param listener runs once, on the thread that finds the damage, and must not block
  public void whenFound(Consumer<String> listener) {
    finding.thenAccept(listener);
  }

  /// The code makes clients try another member.
  public static EtcdException refusal() {
    return Outage.DAMAGED.refusal();
  }
}
