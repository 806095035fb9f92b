/** Runs the JUnit tests of one module for {@code bin/test}. Start at {@link UnitTests}. */
@NullMarked
package dev.koi.testkit;

import org.jspecify.annotations.NullMarked;
