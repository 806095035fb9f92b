package dev.koi.node.start;

import dev.koi.config.Configuration.LogLevel;
import dev.koi.node.port.Journal;

/**
 * One cluster's part of a witness's log: each line begins with its name, and it has its own level.
 */
final class ClusterJournal implements Journal {

  private final Journal shared;
  private final String prefix;
  private final boolean debug;
  private volatile LogLevel configured = LogLevel.INFO;

  ClusterJournal(Journal shared, String cluster, boolean debug) {
    this.shared = shared;
    this.prefix = "[" + cluster + "] ";
    this.debug = debug;
  }

  void setLevel(LogLevel level) {
    configured = level;
  }

  @Override
  public void say(Level level, String text) {
    if (debug || isLogged(level)) {
      shared.say(level, prefix + text.replace("\n", "\n" + prefix));
    }
  }

  private boolean isLogged(Level level) {
    return switch (configured) {
      case TRACE -> true;
      case INFO -> level != Level.TRACE;
      case WARN -> level == Level.WARN || level == Level.ERROR;
      case ERROR -> level == Level.ERROR;
    };
  }
}
