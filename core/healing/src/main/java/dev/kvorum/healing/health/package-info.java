/// What the members say about themselves.
@NullMarked
package dev.kvorum.healing.health;

import org.jspecify.annotations.NullMarked;
