/// The writes that may pass a full limit, because programs need them to free room: start at [Purpose].
@NullMarked
package dev.kvorum.member.reserve;

import org.jspecify.annotations.NullMarked;
