/** The commands: their options, their help, and what they do. */
@NullMarked
package dev.koi.cli.command;

import org.jspecify.annotations.NullMarked;
