/**
 * The command {@code koi}. Start at {@link dev.koi.cli.Koi}. Package {@code command} lists the
 * commands in the terms of {@code definition}, and {@code parse} reads a command line. {@code
 * request} talks to a daemon through {@code client}, and {@code change} and {@code kv} build on it.
 * {@code setup}, {@code keepalived} and {@code support} work on local files, and {@code render}
 * makes the text.
 */
@NullMarked
package dev.koi.cli;

import org.jspecify.annotations.NullMarked;
