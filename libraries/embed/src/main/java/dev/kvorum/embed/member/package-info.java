/// One embedded member: its starts and stops, its links to the others, and the faults that a test injects.
@NullMarked
package dev.kvorum.embed.member;

import org.jspecify.annotations.NullMarked;
