/// Distributed tracing by OpenTelemetry: start at [Tracing]. None of it is loaded unless it is asked for.
@NullMarked
package dev.kvorum.server.tracing;

import org.jspecify.annotations.NullMarked;
