package dev.kvorum.server.tracing;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.CallObserver;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.EnumSet;
import java.util.Set;

/// The span of one call, with a child span for each request. On a stream, a request's span ends at the next request.
///
/// Owned by the call's loop.
final class TracedCall implements CallObserver {
  /// By OpenTelemetry's conventions the others are the caller's fault, and no error of a server.
  private static final Set<GrpcCode> ERRORS =
      EnumSet.of(
          GrpcCode.UNKNOWN, GrpcCode.DEADLINE_EXCEEDED, GrpcCode.UNIMPLEMENTED, GrpcCode.INTERNAL,
          GrpcCode.UNAVAILABLE, GrpcCode.DATA_LOSS);

  private final Tracer tracer;
  private final Span call;
  private final CallObserver counted;
  private Span operation = Span.getInvalid();

  TracedCall(Tracer tracer, Span call, CallObserver counted) {
    this.tracer = tracer;
    this.call = call;
    this.counted = counted;
  }

  @Override
  public void received(int bytes) {
    counted.received(bytes);
  }

  @Override
  public void parsed(Object request) {
    operation.end();
    SpanBuilder next = RequestSpans.of(request, tracer);
    operation = next == null ? Span.getInvalid() : next.setParent(Context.root().with(call)).startSpan();
  }

  @Override
  public void sent(int bytes) {
    counted.sent(bytes);
  }

  @Override
  public void ended(GrpcCode code) {
    operation.end();
    call.setAttribute("rpc.response.status_code", code == GrpcCode.CANCELED ? "CANCELLED" : code.name())
        .setStatus(ERRORS.contains(code) ? StatusCode.ERROR : StatusCode.UNSET)
        .end();
    counted.ended(code);
  }
}
