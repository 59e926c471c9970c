/// What a request brings with it, and where its answers go: start at [Caller] and [Reply].
@NullMarked
package dev.kvorum.member.call;

import org.jspecify.annotations.NullMarked;
