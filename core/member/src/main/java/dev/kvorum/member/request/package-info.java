/// The context of a request and the destination of its responses. Start at [Caller] and [Reply].
@NullMarked
package dev.kvorum.member.request;

import org.jspecify.annotations.NullMarked;
