package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.RequestException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One range of a [ServiceCatalog]: a service, or all services. Thread-safe.
final class CatalogPart {
  /// How long a question waits for the cluster if the file has an answer.
  private static final long FILE_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ServiceDiscovery discovery;
  private final List<KeyRange> range;
  private final @Nullable SnapshotFile file;
  private final Runnable onChange;
  /// Completes at the first snapshot or failure.
  private final CompletableFuture<Void> firstResult = new CompletableFuture<>();
  private volatile @Nullable Snapshot snapshot;
  private volatile @Nullable Exception loadFailure;
  /// The file must not hide a wrong login or a missing permission.
  private volatile boolean wasRefused;

  /// @param onChange runs if an earlier answer is out of date, and must not block
  CatalogPart(Etcd etcd, String prefix, Duration gracePeriod, @Nullable SnapshotFile file, Runnable onChange) {
    this.range = List.of(KeyRange.prefix(prefix));
    this.file = file;
    this.onChange = onChange;
    this.discovery = new ServiceDiscovery(etcd, prefix, gracePeriod, this::update);
    discovery.onFailure(this::failed);
    discovery.startOrClose(discovery.follower::start);
    if (file != null) {
      etcd.scheduler().after(FILE_DELAY_NANOS, this::useFile);
    }
  }

  /// Waits only for the first attempt to read. If that has failed, so does each call until the keys are read.
  <T> CompletableFuture<T> ask(Function<InstanceIndex, T> question) {
    if (hasKeys()) {
      return CompletableFuture.completedFuture(question.apply(discovery.index));
    }
    return firstResult.thenCompose(
        unused -> hasKeys() ? ask(question) : CompletableFuture.failedFuture(Objects.requireNonNull(loadFailure)));
  }

  boolean hasKeys() {
    return snapshot != null;
  }

  /// Whether there is nothing to lose, and no question waits.
  boolean isEmpty() {
    return hasKeys() ? discovery.instances().isEmpty() : firstResult.isDone();
  }

  boolean isDenied() {
    Exception failure = loadFailure;
    return failure != null && Retry.isDenied(failure) && discovery.whyBehind().isPresent();
  }

  /// A part without instances may lose its permission for good, as when a service is retired.
  Optional<Exception> whyBehind() {
    return isDenied() && isEmpty() ? Optional.empty() : discovery.whyBehind();
  }

  private void update(Snapshot next, boolean hasChanged) {
    boolean isFirst = !hasKeys();
    snapshot = next;
    save();
    if (isFirst) {
      // The callbacks of a question must not hold up the follower.
      discovery.etcd.scheduler().run(() -> firstResult.complete(null));
    }
    if (isFirst ? loadFailure != null : hasChanged) {
      onChange.run();
    }
  }

  private void failed(Exception failure) {
    if (!(failure instanceof InvalidValueException)) {
      wasRefused |= !(failure instanceof RequestException request && request.isUnavailable());
      useFile();
      loadFailure = failure;
      firstResult.complete(null);
    }
  }

  private synchronized void useFile() {
    if (file != null && !hasKeys() && !wasRefused && !discovery.isClosed()) {
      file.read(range).ifPresent(saved -> {
        if (discovery.follower.startFrom(saved.snapshot())) {
          discovery.log.warn("the cluster has not answered: using the instances " + saved);
        }
      });
    }
  }

  private void save() {
    Snapshot last = snapshot;
    if (file != null && last != null && discovery.follower.hasLoaded()) {
      file.save(range, last);
    }
  }

  /// Closes the part, and removes it from the file.
  void forget() {
    discovery.close();
    if (file != null) {
      range.forEach(file::remove);
    }
  }

  void close() {
    if (discovery.whyBehind().isEmpty()) {
      save(); // the file records how long the instances were current
    }
    discovery.close();
    loadFailure = new IllegalStateException("the catalog is closed");
    firstResult.complete(null);
  }
}
