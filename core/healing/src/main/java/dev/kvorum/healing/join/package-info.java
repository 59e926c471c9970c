/// Founding, joining, quarantine and the replacement of damaged data, by the rules of ADR 17.
@NullMarked
package dev.kvorum.healing.join;

import org.jspecify.annotations.NullMarked;
