package dev.kvorum.daemon.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/// Accepts only events above the level error, for `--log-level=panic` and `fatal`.
final class AboveErrorFilter extends Filter<ILoggingEvent> {
  private final boolean panicToo;

  AboveErrorFilter(boolean panicToo) {
    this.panicToo = panicToo;
  }

  @Override
  public FilterReply decide(ILoggingEvent event) {
    var markers = event.getMarkerList();
    boolean loud =
        markers != null && (markers.contains(LogMarkers.FATAL) || (panicToo && markers.contains(LogMarkers.PANIC)));
    return loud ? FilterReply.NEUTRAL : FilterReply.DENY;
  }
}
