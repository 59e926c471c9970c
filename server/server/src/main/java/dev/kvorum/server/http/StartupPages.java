package dev.kvorum.server.http;

import dev.kvorum.healing.join.StartState;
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

  private volatile StartState state = StartState.OPENING;
  private volatile String reason = "the member is starting";

  /// @param workers the threads that render `/metrics`
  public StartupPages(MetricsRegistry registry, Executor workers) {
    this.metrics = new MetricsPage(registry);
    this.workers = workers;
  }

  /// A finding of damage is not shown, because it can name keys.
  public void show(HealingEvent event) {
    if (event.step() == HealingStep.WAITING || event.step() == HealingStep.FENCED) {
      reason = "the member is waiting: " + event.why() + "\nnext: " + event.next();
    }
  }

  public void show(StartState entered) {
    state = entered;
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
      default -> {
        String stateLine = exchange.query().has("verbose") ? HealthChecks.stateLine(state) : "";
        exchange.answer(HttpAnswer.error(503, stateLine + reason));
      }
    }
  }

  private HttpAnswer renderMetrics() {
    return HttpAnswer.of(200, MetricsPage.CONTENT_TYPE, metrics.render());
  }
}
