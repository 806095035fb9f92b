/** Makes the tests of all modules repeatable. Start at {@link FixedSeedHook}. */
@NullMarked
package dev.koi.testkit;

import org.jspecify.annotations.NullMarked;
