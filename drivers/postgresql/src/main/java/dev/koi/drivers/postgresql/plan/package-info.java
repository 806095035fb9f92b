/** The decisions: pure functions from facts to a plan with its reason, or to the text of a file. */
@NullMarked
package dev.koi.drivers.postgresql.plan;

import org.jspecify.annotations.NullMarked;
