/** The action {@code status} and its checks. None of them may fail because the disk is full. */
@NullMarked
package dev.koi.drivers.postgresql.status;

import org.jspecify.annotations.NullMarked;
