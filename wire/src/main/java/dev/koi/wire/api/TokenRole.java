package dev.koi.wire.api;

import java.util.Locale;

/** What a token of the HTTP API allows. Each role includes the ones before it. */
public enum TokenRole {
  /** Reads. */
  VIEWER,
  /** Moves, drains, starts and stops, and writes keys. */
  OPERATOR,
  /** Changes members and settings, and overrides safety checks. */
  ADMIN;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public boolean includes(TokenRole other) {
    return this == ADMIN || this == other || other == VIEWER;
  }
}
