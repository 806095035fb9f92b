/** The PostgreSQL driver. docs/internals/drivers.md describes its parts. */
@NullMarked
package dev.koi.drivers.postgresql;

import org.jspecify.annotations.NullMarked;
