package dev.koi.node.start;

import dev.koi.node.port.Journal;
import dev.koi.wire.config.Configuration.LogLevel;

/**
 * One cluster's part of a witness's log: each line begins with its name, and it has its own level.
 */
final class ClusterJournal implements Journal {

  private final Journal shared;
  private final String prefix;
  private final boolean debug;
  private volatile Level lowest = Level.INFO;

  ClusterJournal(Journal shared, String cluster, boolean debug) {
    this.shared = shared;
    this.prefix = "[" + cluster + "] ";
    this.debug = debug;
  }

  void setLevel(LogLevel level) {
    lowest = Level.valueOf(level.name());
  }

  @Override
  public void say(Level level, String text) {
    if (debug || level.compareTo(lowest) >= 0) {
      shared.say(level, prefix + text.replace("\n", "\n" + prefix));
    }
  }
}
