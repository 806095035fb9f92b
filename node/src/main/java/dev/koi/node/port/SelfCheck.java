package dev.koi.node.port;

import java.util.Optional;

/** A check of this node that runs outside the event loop, and changes nothing. */
public interface SelfCheck {

  /** The job ends with why the check has failed, in words that everyone may read, or empty. */
  void begin(Job<Optional<String>> job);
}
