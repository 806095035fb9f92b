package dev.koi.core.failover;

import org.jspecify.annotations.Nullable;

/** Why a master was replaced. The words are part of the JSON and of the metrics. */
public enum Cause {
  NODE_LOST("node-lost", false, "%s stopped renewing its lease: it crashed, hung or was cut off"),
  DAEMON_LOST("daemon-lost", false, "The daemon on %s died or hung, or its machine stood still"),
  DISK_STALLED(
      "disk-stalled",
      false,
      "A disk on %s stalled, and held up the suspension or demotion of its services"),
  LEASE_LOST(
      "lease-lost", false, "%s demoted itself because no quorum confirmed its lease in time"),
  SERVICE_FAILED("service-failed", false, "A service failed on %s"),
  GUARDS_LATE("guards-late", false, "The guards on %s ran late, and those of another node did not"),
  RANKING_CHECK("ranking-check", false, "Another node was better than %s"),
  SUSPENSIONS("suspensions", false, "%s was suspended five times within a minute"),
  STANDBYS_UNREACHED(
      "standbys-unreached", false, "%s could not reach the standbys that its writes need"),
  UNKNOWN("unknown", false, "%s gave the group up; its log says why"),
  MOVE("move", true, "The group was moved away from %s by an order"),
  DRAIN("drain", true, "%s was drained"),
  DEMOTE("demote", true, "%s was demoted by an order"),
  ROLL_OUT("roll-out", true, "A roll-out stopped the group on %s"),
  STOP("stop", true, "The daemon or the services on %s were stopped"),
  FAILBACK("failback", true, "The group returned from %s to a node that it prefers"),
  APART_FROM("apart-from", true, "The group left %s before its service started, for apart_from"),
  STANDBY_OF("standby-of", true, "%s no longer had the standby that the group runs beside"),
  SETTINGS("settings", true, "The group's settings changed, so %s had to give it up");

  private final String word;
  private final boolean planned;
  private final String sentence;

  Cause(String word, boolean planned, String sentence) {
    this.word = word;
    this.planned = planned;
    this.sentence = sentence;
  }

  /** Null if there is none of this word. */
  static @Nullable Cause named(String word) {
    for (Cause cause : values()) {
      if (cause.word.equals(word)) {
        return cause;
      }
    }
    return null;
  }

  public String word() {
    return word;
  }

  /** Whether an order or a setting is the cause, and no fault. */
  public boolean planned() {
    return planned;
  }

  /** Without a full stop. */
  String sentence(String oldMaster) {
    return sentence.replace("%s", oldMaster);
  }
}
