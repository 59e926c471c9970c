package dev.kvorum.spring;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.recipes.LiveConfig;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/// Watches one imported location. [LiveConfig] retries only after its first success, so this class retries until then.
final class ImportWatch implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ImportWatch.class.getName());
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Etcd etcd;
  private final ImportLocation location;
  private final Environment environment;
  private final Consumer<Map<String, Object>> listener;
  private @Nullable LiveConfig<?> config;
  private @Nullable Exception openFailure;
  private boolean isClosed;

  ImportWatch(Etcd etcd, ImportLocation location, Environment environment, Consumer<Map<String, Object>> listener) {
    this.etcd = etcd;
    this.location = location;
    this.environment = environment;
    this.listener = listener;
  }

  void start() {
    etcd.scheduler().run(this::open);
  }

  synchronized Optional<Exception> failure() {
    return config == null ? Optional.ofNullable(openFailure) : config.failure();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (config != null) {
      config.close();
    }
  }

  private void open() {
    try {
      onOpened(location.open(etcd, environment));
    } catch (RuntimeException e) {
      onFailure(e);
    }
  }

  private synchronized void onOpened(LiveConfig<Optional<Map<String, Object>>> opened) {
    if (isClosed) {
      opened.close();
      return;
    }
    config = opened;
    opened.addListener(properties -> listener.accept(properties.orElse(Map.of())));
  }

  private synchronized void onFailure(RuntimeException failure) {
    if (isClosed) {
      return;
    }
    if (location.profile() != null && failure instanceof RequestException e && e.code() == GrpcCode.PERMISSION_DENIED) {
      LOG.log(Level.WARNING, "Skipping " + location + ", because the user may not read it");
      openFailure = null;
      return;
    }
    if (openFailure == null || !Objects.equals(openFailure.getMessage(), failure.getMessage())) {
      LOG.log(Level.WARNING, "Cannot watch " + location + ", retrying: " + failure.getMessage());
    }
    openFailure = failure;
    etcd.scheduler().after(RETRY_DELAY.toNanos(), this::open);
  }
}
