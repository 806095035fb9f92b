/** Adapters for the server, its programs, its data directory and pgBackRest. */
@NullMarked
package dev.koi.drivers.postgresql.io;

import org.jspecify.annotations.NullMarked;
