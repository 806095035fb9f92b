/** What MariaDB and its files say, as records with their parsers. */
@NullMarked
package dev.koi.drivers.mariadb.facts;

import org.jspecify.annotations.NullMarked;
