/**
 * The light runners of {@code bench/scale}: many whole daemons in one thread, each with a real UDP
 * socket and the real clock, but with its disk, scripts and guards in memory. Begin at {@link
 * dev.koi.sim.fleet.Fleet}.
 */
@NullMarked
package dev.koi.sim.fleet;

import org.jspecify.annotations.NullMarked;
