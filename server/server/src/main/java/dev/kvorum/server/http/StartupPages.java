package dev.kvorum.server.http;

import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.node.metrics.MetricsPage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// The pages of a member that is not in its cluster yet. It is alive, because a restart would not help. Thread-safe.
public final class StartupPages implements HttpHandler {
  private final MetricsPage metrics;
  private final Executor workers;

  private volatile String reason = "the member is starting";

  /// @param workers the threads that render `/metrics`
  public StartupPages(MetricsRegistry registry, Executor workers) {
    this.metrics = new MetricsPage(registry);
    this.workers = workers;
  }

  /// A finding of damage is not shown, because it can name keys.
  public void show(HealingEvent event) {
    if (event.step() == HealingStep.WAITING) {
      reason = "the member is waiting: " + event.why() + "\nnext: " + event.next();
    }
  }

  @Override
  public void handle(HttpExchange exchange) {
    switch (exchange.query().path()) {
      case "/livez" -> exchange.answer(HttpAnswer.plain(200, "ok\n"));
      case "/metrics" -> {
        try {
          workers.execute(() -> exchange.answer(renderMetrics()));
        } catch (RejectedExecutionException busy) {
          exchange.answer(HttpAnswer.error(503, "too many requests"));
        }
      }
      default -> exchange.answer(HttpAnswer.error(503, reason));
    }
  }

  private HttpAnswer renderMetrics() {
    return HttpAnswer.of(200, MetricsPage.CONTENT_TYPE, metrics.render());
  }
}
