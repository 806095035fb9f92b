/** Adapters for the server, its protocol, its logs and its data directory. */
@NullMarked
package dev.koi.drivers.mariadb.io;

import org.jspecify.annotations.NullMarked;
