package dev.koi.core.service;

import java.util.Locale;

/** The scripts that only a replicated service has. They never appear in a message. */
public enum ReplicaAction {
  POSITION,
  FOLLOW,
  SYNC,
  BACKUP;

  /** The name of the script. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
