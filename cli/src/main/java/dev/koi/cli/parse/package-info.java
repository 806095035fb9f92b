/**
 * Reads command lines. {@link dev.koi.cli.parse.FastParser} reads the usual ones, and {@link
 * dev.koi.cli.parse.PicocliModel} all others, with help and errors.
 */
@NullMarked
package dev.koi.cli.parse;

import org.jspecify.annotations.NullMarked;
