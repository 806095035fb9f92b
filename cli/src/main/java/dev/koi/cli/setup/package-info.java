/** Writes configuration files and checks what this machine provides. Needs no daemon. */
@NullMarked
package dev.koi.cli.setup;

import org.jspecify.annotations.NullMarked;
