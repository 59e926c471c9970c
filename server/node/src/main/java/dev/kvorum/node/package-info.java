/// A complete member without sockets or static state. Starting point: [Node].
///
/// `call` is the way from every transport to the member's RPCs. `auth` has passwords and tokens, `audit` the audit log,
/// `log` its files, and `metrics` the metrics page.
@NullMarked
package dev.kvorum.node;

import org.jspecify.annotations.NullMarked;
