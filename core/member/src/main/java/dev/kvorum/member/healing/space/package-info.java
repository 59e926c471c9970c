/// Defragments the database and clears alarms.
@NullMarked
package dev.kvorum.member.healing.space;

import org.jspecify.annotations.NullMarked;
