/**
 * What describes a command: its arguments, options, help, request and output. Start at {@link
 * dev.koi.cli.definition.CommandDefinition}.
 */
@NullMarked
package dev.koi.cli.definition;

import org.jspecify.annotations.NullMarked;
