package dev.koi.drivers.mariadb.facts;

/**
 * Archived binary logs of one promotion whose numbers are consecutive.
 *
 * @param term the name of the {@link ArchivedTerm}
 * @param start the state before the first file
 * @param end the state after the last file
 */
public record ArchivedRun(String term, GtidState start, GtidState end) {}
