package dev.koi.core.service;

import java.util.Locale;

/** How a drill takes a group from its master. */
public enum DrillFault {
  MOVE("a planned move"),
  DAEMON("a crash of the master's daemon"),
  SILENCE("the silence of the master"),
  FENCE("the fencing of the master");

  private final String words;

  DrillFault(String words) {
    this.words = words;
  }

  /** As the user writes it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Such as {@code a planned move}. */
  public String words() {
    return words;
  }
}
