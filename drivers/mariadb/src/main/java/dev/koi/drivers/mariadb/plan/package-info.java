/** The decisions, as pure functions. Start with {@code RejoinPlanner}. */
@NullMarked
package dev.koi.drivers.mariadb.plan;

import org.jspecify.annotations.NullMarked;
