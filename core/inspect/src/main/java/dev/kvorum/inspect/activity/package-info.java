/// The busiest prefixes, clients and methods of the last minutes, the slowest requests, and the delayed clients.
@NullMarked
package dev.kvorum.inspect.activity;

import org.jspecify.annotations.NullMarked;
