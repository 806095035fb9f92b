package dev.koi.config;

/**
 * How likely a warning is about a slip. No slip keeps a node from starting, because earlier
 * releases started with it.
 */
public enum Suspicion {
  /** The text is read as it was meant. */
  NONE,
  /** It is ignored, and may be there on purpose. A reload refuses it if it is new. */
  POSSIBLE,
  /** Nobody means this. It fails {@code koi config check}, and a reload if it is new. */
  SLIP,
  /** A slip that every reload refuses, since a reload passes the groups to the whole cluster. */
  GROUP_SLIP;

  public boolean isSlip() {
    return this == SLIP || this == GROUP_SLIP;
  }
}
