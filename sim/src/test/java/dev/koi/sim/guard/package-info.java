/** Plays the transcripts in test/guard/transcripts against the simulated guard and the real one. */
@NullMarked
package dev.koi.sim.guard;

import org.jspecify.annotations.NullMarked;
