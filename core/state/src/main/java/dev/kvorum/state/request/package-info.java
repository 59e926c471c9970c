/// The requests that an entry of the log can hold, as values. Starting point: [Request].
@NullMarked
package dev.kvorum.state.request;

import org.jspecify.annotations.NullMarked;
