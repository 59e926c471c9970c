/// Tests of the published jars, as an application gets them.
@NullMarked
package dev.kvorum.jars;

import org.jspecify.annotations.NullMarked;
