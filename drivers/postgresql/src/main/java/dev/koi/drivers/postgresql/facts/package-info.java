/** What PostgreSQL and pgBackRest say, as records with their parsers. No file, process or clock. */
@NullMarked
package dev.koi.drivers.postgresql.facts;

import org.jspecify.annotations.NullMarked;
