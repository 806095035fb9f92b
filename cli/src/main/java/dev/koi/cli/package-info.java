/**
 * The command {@code koi}. Start at {@link dev.koi.cli.Koi}: {@code QuickLine} reads the lines that
 * scripts give often, without the cost of a command line library; {@code FullLine} reads all others and
 * explains. Package {@code command} uses {@code client}, {@code setup} and {@code render}, which do not
 * use each other.
 */
@NullMarked
package dev.koi.cli;

import org.jspecify.annotations.NullMarked;
