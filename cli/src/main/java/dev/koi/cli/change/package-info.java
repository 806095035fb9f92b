/**
 * Takes a change of the cluster definition from its preview to the end of its roll-out. Start at
 * {@link dev.koi.cli.change.DefinitionChange}.
 */
@NullMarked
package dev.koi.cli.change;

import org.jspecify.annotations.NullMarked;
