/** Checks that the files which each release wrote (test/fixtures) still open whole. */
@NullMarked
package dev.koi.node.compat;

import org.jspecify.annotations.NullMarked;
