package dev.kvorum.server.tracing;

import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Exports finished spans in batches, with the limits of OpenTelemetry's `BatchSpanProcessor`. That class cannot be
/// used in a library: it creates its own thread, which outlives the shutdown.
final class SpanQueue implements SpanProcessor {
  private static final int QUEUED_MAX = 2_048;
  private static final int BATCH_MAX = 512;
  private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long EXPORT_SECONDS = 30;

  /// How long a shutdown waits for the collector to take the last spans.
  private static final long SHUTDOWN_MILLIS = 300;

  private final SpanExporter exporter;
  private final BlockingQueue<ReadableSpan> queue = new ArrayBlockingQueue<>(QUEUED_MAX);
  private final CompletableResultCode drained = new CompletableResultCode();
  private final Thread thread;
  private volatile boolean stopping;

  SpanQueue(SpanExporter exporter, ThreadFactory threads) {
    this.exporter = exporter;
    this.thread = threads.newThread(this::run);
    thread.start();
  }

  @Override
  public boolean isStartRequired() {
    return false;
  }

  @Override
  public void onStart(Context parent, ReadWriteSpan span) {}

  @Override
  public boolean isEndRequired() {
    return true;
  }

  /// Drops the span if the queue is full.
  @Override
  public void onEnd(ReadableSpan span) {
    if (span.getSpanContext().isSampled() && queue.offer(span) && queue.size() >= BATCH_MAX) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (!stopping) {
      if (queue.size() < BATCH_MAX) {
        LockSupport.parkNanos(DELAY_NANOS);
      }
      exportBatch();
    }
    while (!queue.isEmpty()) {
      exportBatch();
    }
    drained.succeed();
  }

  private void exportBatch() {
    List<ReadableSpan> batch = new ArrayList<>();
    if (queue.drainTo(batch, BATCH_MAX) > 0) {
      exporter.export(batch.stream().map(ReadableSpan::toSpanData).toList()).join(EXPORT_SECONDS, TimeUnit.SECONDS);
    }
  }

  /// The exporter's shutdown fails an export that still waits, and so ends the thread.
  @Override
  public CompletableResultCode shutdown() {
    stopping = true;
    LockSupport.unpark(thread);
    drained.join(SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    queue.clear();
    return exporter.shutdown();
  }
}
