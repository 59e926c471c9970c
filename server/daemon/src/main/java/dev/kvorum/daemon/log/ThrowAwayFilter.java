package dev.kvorum.daemon.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import dev.kvorum.daemon.warmup.WarmUp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/// Drops the lines of the warm-up's throw-away cluster, which would be mistaken for those of the member.
final class ThrowAwayFilter extends TurboFilter {
  @Override
  public FilterReply decide(
      @Nullable Marker marker, Logger logger, Level level, @Nullable String format, Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    return group != null && WarmUp.THREAD_GROUP.equals(group.getName()) ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
