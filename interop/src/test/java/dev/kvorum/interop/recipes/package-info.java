/// The recipes and the gRPC name resolver, with real server processes and Go programs.
@NullMarked
package dev.kvorum.interop.recipes;

import org.jspecify.annotations.NullMarked;
