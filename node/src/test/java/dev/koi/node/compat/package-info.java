/**
 * Checks that the files which the level 1 release wrote (test/fixtures/level1) still open whole.
 */
@NullMarked
package dev.koi.node.compat;

import org.jspecify.annotations.NullMarked;
