/// A complete member without sockets.
@NullMarked
package dev.kvorum.node;

import org.jspecify.annotations.NullMarked;
