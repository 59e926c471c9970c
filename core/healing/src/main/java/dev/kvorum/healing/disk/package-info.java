/// Gives leadership away when this member's disk is slow.
@NullMarked
package dev.kvorum.healing.disk;

import org.jspecify.annotations.NullMarked;
