/// Compares this member's keys with those of the other members.
@NullMarked
package dev.kvorum.healing.compare;

import org.jspecify.annotations.NullMarked;
