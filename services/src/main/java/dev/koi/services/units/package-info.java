/**
 * Keeps systemd from starting what koi runs, by a drop-in for each unit. {@link
 * dev.koi.services.units.UnitBlock} decides and describes one, and {@link
 * dev.koi.services.units.UnitBlocks} writes them.
 */
@NullMarked
package dev.koi.services.units;

import org.jspecify.annotations.NullMarked;
