package dev.koi.node.port;

import dev.koi.config.keys.KeyFile;
import dev.koi.wire.seal.KeyRing;

/** The node's key file, for a rotation. */
public interface KeyFiles {

  /**
   * Replaces it, durably, unless it holds other keys than {@code expected} or {@code next}; exactly
   * one {@link Event.FileSaved} of this ticket follows.
   */
  void save(KeyFile expected, KeyFile next, long ticket);

  /** The node uses these keys from now on, so a reload finds no change in them. */
  void taken(KeyRing keys);
}
