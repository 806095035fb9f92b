/** Tests of the command package. */
@NullMarked
package dev.koi.cli.command;

import org.jspecify.annotations.NullMarked;
