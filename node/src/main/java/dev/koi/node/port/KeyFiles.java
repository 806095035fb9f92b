package dev.koi.node.port;

import dev.koi.config.keys.KeyFile;
import dev.koi.wire.seal.KeyRing;
import java.util.Optional;

/** The node's key file, for a rotation. */
public interface KeyFiles {

  /**
   * Replaces it, durably, unless it holds other keys than {@code expected} or {@code next}. The
   * result says why that has failed, or is empty.
   */
  void save(KeyFile expected, KeyFile next, Job<Optional<String>> job);

  /** The node uses these keys from now on, so a reload finds no change in them. */
  void taken(KeyRing keys);
}
