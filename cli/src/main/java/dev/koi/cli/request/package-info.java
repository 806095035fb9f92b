/**
 * Talks to a daemon for a command: asks the user, sends, waits, repeats and prints the answer.
 * Start at {@link dev.koi.cli.request.Asking}.
 */
@NullMarked
package dev.koi.cli.request;

import org.jspecify.annotations.NullMarked;
