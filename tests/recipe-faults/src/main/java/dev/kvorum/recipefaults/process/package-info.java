/// Client processes inside one JVM. Start with [dev.kvorum.recipefaults.process.ClientProcess].
@NullMarked
package dev.kvorum.recipefaults.process;

import org.jspecify.annotations.NullMarked;
