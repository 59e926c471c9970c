/// Gives leadership away when this member's disk is slow.
@NullMarked
package dev.kvorum.member.healing.disk;

import org.jspecify.annotations.NullMarked;
