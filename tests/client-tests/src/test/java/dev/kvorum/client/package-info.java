/// The client against a server in this process.
@NullMarked
package dev.kvorum.client;

import org.jspecify.annotations.NullMarked;
