package dev.kvorum.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/// Marks a random test. The test method, its `@BeforeEach` methods and its constructor may take a `long seed`.
///
/// The seed is fixed, except in the long tier, where it is fresh. `-Dkvorum.seed=N` runs the test with that seed alone.
/// Each seed is printed. A test of several rounds gives round `i` the seed `seed + i` and names that seed when the
/// round fails, so that the failed round is the first one of the next run.
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(Seeds.class)
public @interface SeededTest {
  /// Seeds that have found a bug. Every tier runs the test with each of them, too.
  long[] regressions() default {};
}
