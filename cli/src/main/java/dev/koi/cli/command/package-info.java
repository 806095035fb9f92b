/**
 * The commands with their options and help, and the work of those that act on this machine. Start
 * at {@link dev.koi.cli.command.Commands}.
 */
@NullMarked
package dev.koi.cli.command;

import org.jspecify.annotations.NullMarked;
