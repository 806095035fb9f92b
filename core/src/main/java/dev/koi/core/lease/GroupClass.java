package dev.koi.core.lease;

import java.util.Optional;
import java.util.stream.Stream;

/** What ends every effect of a group's services for certain (SAFETY, Words). */
public enum GroupClass {
  /** Their {@code demote}: it must run. */
  GRACEFUL("graceful"),
  /** The end of their processes: killed, they need no script. */
  CRASH_ONLY("crash-only"),
  /** If nothing else, the watchdog device of their machine, which resets it. */
  WATCHDOG("watchdog"),
  /** Another node's fence agent. */
  FENCE("fence");

  private final String word;

  GroupClass(String word) {
    this.word = word;
  }

  /** As written in koi.conf. */
  public String word() {
    return word;
  }

  /** Whether what holds for the other holds for this one too: who asks for that may be given this. */
  public boolean isAtLeast(GroupClass other) {
    return strength() >= other.strength();
  }

  private int strength() {
    return switch (this) {
      case CRASH_ONLY -> 0; // its guards run no script, which all others rely on
      case GRACEFUL -> 1;
      case WATCHDOG -> 2;
      case FENCE -> 3;
    };
  }

  /** The class of this name. */
  public static Optional<GroupClass> named(String word) {
    return Stream.of(values()).filter(each -> each.word.equals(word)).findFirst();
  }
}
