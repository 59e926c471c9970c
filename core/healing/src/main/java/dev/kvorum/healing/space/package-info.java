/// Defragments the database, clears alarms, and compacts at the quota.
@NullMarked
package dev.kvorum.healing.space;

import org.jspecify.annotations.NullMarked;
