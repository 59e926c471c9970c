/// Carries a client's calls to a member in the same process, without a socket.
@NullMarked
package dev.kvorum.embed.call;

import org.jspecify.annotations.NullMarked;
