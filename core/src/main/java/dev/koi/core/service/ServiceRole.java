package dev.koi.core.service;

import java.util.Locale;

/** On which nodes of its group a service runs. */
public enum ServiceRole {
  /** Only on the master: it is started as part of the promotion, and stopped by the demotion. */
  MASTER,
  /**
   * Only on the standbys: it is stopped as part of the promotion, and started after the demotion.
   */
  STANDBY,
  /** On every node, whichever is the master. */
  ANY;

  /** As service.conf spells it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
