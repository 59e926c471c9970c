/// Defragments the database and clears alarms.
@NullMarked
package dev.kvorum.healing.space;

import org.jspecify.annotations.NullMarked;
