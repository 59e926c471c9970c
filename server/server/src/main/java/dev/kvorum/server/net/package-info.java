/// Where connections come from: addresses that are listened on, and the threads that carry what is accepted. Start at
/// [Listener].
@NullMarked
package dev.kvorum.server.net;

import org.jspecify.annotations.NullMarked;
