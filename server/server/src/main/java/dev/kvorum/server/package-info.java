/// The sockets of a member. Starting point: [EtcdServer], one running member with its listeners.
@NullMarked
package dev.kvorum.server;

import org.jspecify.annotations.NullMarked;
