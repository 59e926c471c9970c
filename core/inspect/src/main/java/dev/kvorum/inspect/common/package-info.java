/// What the services share: limits, rights, a worker, and calls to all members.
@NullMarked
package dev.kvorum.inspect.common;

import org.jspecify.annotations.NullMarked;
