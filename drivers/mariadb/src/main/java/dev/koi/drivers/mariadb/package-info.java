/** The driver of the template mariadb. Start with {@code MariadbDriver}. */
@NullMarked
package dev.koi.drivers.mariadb;

import org.jspecify.annotations.NullMarked;
