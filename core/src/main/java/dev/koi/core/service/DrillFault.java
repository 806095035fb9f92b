package dev.koi.core.service;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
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

  /** What a master notes before it ends its epoch by this fault. */
  public String order(GroupName group, Epoch epoch) {
    return "drill %s --fault %s, epoch %s".formatted(group, word(), epoch);
  }
}
