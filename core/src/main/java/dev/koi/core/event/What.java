package dev.koi.core.event;

import org.jspecify.annotations.Nullable;

/** The kinds of things that happen, by the words of {@code koi events -o json}. */
public enum What {
  // Who leads.
  LEADER("leader"),
  LEADER_LOST("leader-lost"),
  LEADER_MOVES("leader-moves"),

  // Who holds a group, as the leader decides it.
  GRANTED("granted"),
  ADOPTED("adopted"),
  RECALLED("recalled"),
  RELEASED("released"),
  LAPSED("lapsed"),
  WITHDRAWN("withdrawn"),
  UNCONFIRMED("unconfirmed"),
  NO_MASTER("no-master"),
  REPLICAS("replicas"),
  MOVE_UNDONE("move-undone"),
  DATA_LOSS_ACCEPTED("data-loss-accepted"),

  // What its holder does.
  PROMOTING("promoting"),
  PROMOTED("promoted"),
  SUSPENDED("suspended"),
  RESUMED("resumed"),
  DEMOTING("demoting"),
  DEMOTED("demoted"),
  CUT("cut"),

  // Services.
  SCRIPT_FAILED("script-failed"),
  SERVICE("service"),
  RANKING_CHECK("ranking-check"),
  REPAIRED("repaired"),
  FAILED("failed"),
  RECOVERS("recovers"),

  // Nodes.
  BEGINS("begins"),
  STOPS("stops"),
  DAEMON_GONE("daemon-gone"),
  SILENT("silent"),
  HEARD_AGAIN("heard-again"),
  PAUSED("paused"),

  // What status lists.
  PROBLEM("problem"),
  PROBLEM_ENDED("problem-ended"),
  // People, and what they look after.
  ORDER("order"),
  MAINTENANCE("maintenance"),
  CONFIGURATION("configuration"),
  MEMBERS("members"),
  DISK("disk"),
  STORE("store");

  private final String word;

  What(String word) {
    this.word = word;
  }

  public String word() {
    return word;
  }

  /** Whether several nodes see the same thing happen, and each tells it. */
  boolean isSeenByMany() {
    return switch (this) {
      case LEADER, LEADER_LOST, DAEMON_GONE, SILENT, MAINTENANCE, MEMBERS -> true;
      case REPLICAS, MOVE_UNDONE, DATA_LOSS_ACCEPTED, RANKING_CHECK, REPAIRED -> false;
      case PROBLEM, PROBLEM_ENDED, SUSPENDED, RESUMED -> false;
      case LEADER_MOVES, GRANTED, ADOPTED, RECALLED, RELEASED, LAPSED, WITHDRAWN, UNCONFIRMED, NO_MASTER,
          PROMOTING, PROMOTED, DEMOTING, DEMOTED, CUT, SCRIPT_FAILED, SERVICE, FAILED, RECOVERS, BEGINS,
          STOPS, HEARD_AGAIN, PAUSED, ORDER, CONFIGURATION, DISK, STORE ->
          false;
    };
  }

  /** What another node does first, without which this does not happen to the same epoch; null: nothing. */
  @Nullable What cause() {
    return switch (this) {
      case PROMOTING, PROMOTED -> GRANTED;
      case DEMOTING -> RECALLED;
      case RELEASED -> DEMOTED;
      case REPLICAS, MOVE_UNDONE, DATA_LOSS_ACCEPTED, RANKING_CHECK, REPAIRED -> null;
      case PROBLEM, PROBLEM_ENDED, SUSPENDED, RESUMED -> null;
      case LEADER, LEADER_LOST, LEADER_MOVES, GRANTED, ADOPTED, RECALLED, LAPSED, WITHDRAWN, UNCONFIRMED,
          NO_MASTER, DEMOTED, CUT, SCRIPT_FAILED, SERVICE, FAILED, RECOVERS, BEGINS, STOPS, DAEMON_GONE,
          SILENT, HEARD_AGAIN, PAUSED, ORDER, MAINTENANCE, CONFIGURATION, MEMBERS, DISK, STORE ->
          null;
    };
  }
}
