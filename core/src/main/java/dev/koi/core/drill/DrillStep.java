package dev.koi.core.drill;

import java.util.Locale;

/** The steps at which a drill can fail. */
public enum DrillStep {
  SETUP("setting up the probe"),
  PROBE("the probe before the failover"),
  INSPECT("the inspection of the standby"),
  REACH("the connection to the standby"),
  FAULT("the fault"),
  PROMOTE("the promotion"),
  USE("the probe after the failover"),
  COUNT("the count of the test writes"),
  REJOIN("the return as a standby"),
  RESTORE("the restore of the latest backup");

  private final String words;

  DrillStep(String words) {
    this.words = words;
  }

  /** As the API says it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String words() {
    return words;
  }

  /** Whether {@code probe_timeout} limits its attempts. */
  public boolean connects() {
    return this == PROBE || this == REACH || this == USE;
  }

  /** Whether it can be repeated at any time, since it interrupts nothing. */
  public boolean isHarmless() {
    return this == INSPECT || this == REACH;
  }
}
