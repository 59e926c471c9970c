/// The JUnit extension on each kind of server.
@NullMarked
package dev.kvorum.interop.junit;

import org.jspecify.annotations.NullMarked;
