/// The busiest prefixes, clients and methods of the last minutes, and the slowest requests.
@NullMarked
package dev.kvorum.inspect.activity;

import org.jspecify.annotations.NullMarked;
