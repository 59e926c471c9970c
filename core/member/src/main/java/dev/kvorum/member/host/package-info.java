/// What a member is put into, beside its settings: start at [Surroundings].
@NullMarked
package dev.kvorum.member.host;

import org.jspecify.annotations.NullMarked;
