/// What the tests of all modules share. Start with [dev.kvorum.testing.Tier]. No product code depends on this package.
@NullMarked
package dev.kvorum.testing;

import org.jspecify.annotations.NullMarked;
