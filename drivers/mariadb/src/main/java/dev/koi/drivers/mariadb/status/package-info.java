/** The checks of each second, for a primary and for a standby. */
@NullMarked
package dev.koi.drivers.mariadb.status;

import org.jspecify.annotations.NullMarked;
