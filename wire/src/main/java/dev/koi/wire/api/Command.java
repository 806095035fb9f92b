package dev.koi.wire.api;

import org.jspecify.annotations.Nullable;

/** All that may be asked of a daemon: the one table, with who answers and who may ask. */
public enum Command {
  LOCAL("local", "", "what this daemon is and does", AnsweredBy.ANY_NODE, Access.READ),
  STATUS("status", "[NODE]", "the cluster as this node sees it", AnsweredBy.ANY_NODE, Access.READ),
  PROMOTE(
      "promote",
      "NAME|UUID",
      "make this node the master; the old master is demoted first; ends manual mode",
      AnsweredBy.LEADER,
      Access.ORDER),
  DEMOTE(
      "demote",
      "",
      "demote the master and elect nobody (manual mode) until elect or promote",
      AnsweredBy.LEADER,
      Access.ORDER),
  ELECT("elect", "", "leave manual mode: a master is elected", AnsweredBy.LEADER, Access.ORDER),
  START(
      "start",
      "[NODE]",
      "start the services that were stopped by order",
      AnsweredBy.LEADER,
      Access.ORDER),
  STOP(
      "stop",
      "[NODE]",
      "demote and stop the services; they stay so until start",
      AnsweredBy.LEADER,
      Access.ORDER),
  RECOVER(
      "recover",
      "[NODE]",
      "forget failures and try again at once; without a node: every failed one",
      AnsweredBy.LEADER,
      Access.ORDER),
  CONFIRM_DEAD(
      "confirm-dead",
      "NAME|UUID",
      "a person says that this node is down for good: what it held is free",
      AnsweredBy.LEADER,
      Access.ORDER),
  FAILURES("failures", "", "the last failures of services", AnsweredBy.ANY_NODE, Access.READ),
  EVENTS("events", "[NODE]", "what happened in the cluster, and why", AnsweredBy.ANY_NODE, Access.READ),
  MAINTENANCE(
      "maintenance",
      "on|off",
      "on: no script runs anywhere and nobody is elected, until off",
      AnsweredBy.LEADER,
      Access.ORDER),
  RECONFIGURE(
      "reconfigure",
      "[NODE]",
      "read a node's configuration again, this node's unless it is named",
      AnsweredBy.NODE,
      Access.ORDER),
  KV_GET("kv get", "KEY", "the value of a key", AnsweredBy.LEADER, Access.READ),
  KV_LIST("kv list", "[KEY]", "what is directly below a folder", AnsweredBy.LEADER, Access.READ),
  KV_SET("kv set", "KEY VALUE", "give a key a value", AnsweredBy.LEADER, Access.ORDER),
  KV_UNSET(
      "kv unset",
      "KEY",
      "remove a key, and the folders that only it kept",
      AnsweredBy.LEADER,
      Access.ORDER),
  KV_IF(
      "kv if",
      "KEY OP VALUE set NEW",
      "give a key a value if the one that it has compares so",
      AnsweredBy.LEADER,
      Access.ORDER),
  KV_CAS(
      "kv cas",
      "KEY REVISION [NEW]",
      "give a key a value, or remove it, if nobody wrote it since",
      AnsweredBy.LEADER,
      Access.ORDER),
  KV_WATCH(
      "kv watch",
      "[KEY]",
      "what changes at and below a key",
      AnsweredBy.LEADER,
      Access.READ),
  KV_EXPORT("kv export", "[KEY]", "all keys and values at and below a key", AnsweredBy.LEADER, Access.READ),
  KV_IMPORT("kv import", "[FILE]", "set many keys as a whole", AnsweredBy.LEADER, Access.ORDER),
  NOOP("noop", "", "commit an empty entry", AnsweredBy.LEADER, Access.ORDER),
  MEMBER_LIST("member list", "", "the members that keep the store", AnsweredBy.LEADER, Access.READ),
  MEMBER_ADD("member add", "NAME|UUID", "make a node a member", AnsweredBy.LEADER, Access.ORDER),
  MEMBER_REMOVE(
      "member remove", "NAME|UUID", "make a node a member no more", AnsweredBy.LEADER, Access.ORDER),
  MEMBER_PROMOTE(
      "member promote", "NAME|UUID", "make a learner a voter", AnsweredBy.LEADER, Access.ORDER),
  MEMBER_TRANSFER(
      "member transfer", "[NODE]", "another member leads", AnsweredBy.LEADER, Access.ORDER),
  GROUP_LIST("group list", "", "the groups and their masters", AnsweredBy.ANY_NODE, Access.READ),
  GROUP_SHOW(
      "group show", "GROUP", "a group's settings, master and candidates", AnsweredBy.ANY_NODE, Access.READ),
  WHY("why", "[GROUP]", "why a group has its master, or none", AnsweredBy.ANY_NODE, Access.READ),
  FAILOVERS("failovers", "[N]", "the latest changes of master", AnsweredBy.ANY_NODE, Access.READ),
  SIMULATE("simulate", "", "what a failure or an order would move", AnsweredBy.LEADER, Access.READ),
  MOVE("move", "GROUP NODE", "move a group's master to a node, once", AnsweredBy.LEADER, Access.ORDER),
  DRAIN("drain", "NODE", "move all groups off a node and give it none", AnsweredBy.LEADER, Access.ORDER),
  UNDRAIN("undrain", "NODE", "let a drained node take groups again", AnsweredBy.LEADER, Access.ORDER),
  REPLICA_FORGET(
      "replica forget",
      "GROUP NODE",
      "remove a lost node from a group's replica set",
      AnsweredBy.LEADER,
      Access.ORDER),
  UPGRADE_STATUS(
      "upgrade status",
      "",
      "the feature level of the cluster and its nodes",
      AnsweredBy.ANY_NODE,
      Access.READ),
  DOCTOR("doctor", "", "what a node knows of its paths, disk and settings", AnsweredBy.NODE, Access.READ),
  UPGRADE_FINALIZE(
      "upgrade finalize", "", "enable the new formats; cannot be undone", AnsweredBy.LEADER, Access.ORDER),
  KEY_PLAN("key plan", "", "the nodes of a key rotation", AnsweredBy.LEADER, Access.ORDER),
  KEY_UPDATE("key update", "", "one step of a key rotation on one node", AnsweredBy.NODE, Access.ORDER),
  BACKUP_READ("backup read", "", "a piece of a backup", AnsweredBy.LEADER, Access.READ),
  HANDOVER(
      "handover", "", "replace this daemon and keep its masters", AnsweredBy.NODE, Access.ORDER),
  HANDOVER_STATUS(
      "handover status", "", "how this daemon's takeover went", AnsweredBy.NODE, Access.READ),
  PACKAGE_INIT("package init", "NAME", "declare a package as a group", AnsweredBy.NODE, Access.ORDER),
  PACKAGE_RUN(
      "package run", "NAME", "make this node a candidate for a package", AnsweredBy.LEADER, Access.ORDER),
  PACKAGE_STOP("package stop", "NAME", "halt a package on this node", AnsweredBy.LEADER, Access.ORDER),
  PACKAGE_STATUS("package status", "[NAME]", "owner and state of packages", AnsweredBy.LEADER, Access.READ),
  PACKAGE_CHECK(
      "package check", "[NAME]", "compare the control scripts of all nodes", AnsweredBy.LEADER, Access.READ),
  PACKAGE_REMOVE("package remove", "NAME", "halt a package and remove it", AnsweredBy.LEADER, Access.ORDER);

  /** Which node can answer; any other passes the question on. */
  public enum AnsweredBy {
    ANY_NODE,
    LEADER,
    /** The one that is named; if none is, the one that was asked. */
    NODE,
  }

  private final String word;
  private final String arguments;
  private final String summary;
  private final AnsweredBy answeredBy;
  private final Access access;

  Command(String word, String arguments, String summary, AnsweredBy answeredBy, Access access) {
    this.word = word;
    this.arguments = arguments;
    this.summary = summary;
    this.answeredBy = answeredBy;
    this.access = access;
  }

  /** The command of this name, null if there is none. */
  public static @Nullable Command named(String word) {
    for (Command command : values()) {
      if (command.word.equals(word)) {
        return command;
      }
    }
    return null;
  }

  /** Its name in JSON and on the command line. */
  public String word() {
    return word;
  }

  /** What follows the name on the command line, as help shows it; empty if nothing. */
  public String arguments() {
    return arguments;
  }

  /** What it does, in a few words. */
  public String summary() {
    return summary;
  }

  public AnsweredBy answeredBy() {
    return answeredBy;
  }

  public Access access() {
    return access;
  }

  public boolean changesTheCluster() {
    return access == Access.ORDER;
  }

  /** Whether it must name a node. */
  boolean needsNode() {
    return switch (this) {
      case PROMOTE, CONFIRM_DEAD, MEMBER_ADD, MEMBER_REMOVE, MEMBER_PROMOTE, MOVE, DRAIN, UNDRAIN -> true;
      case REPLICA_FORGET -> true;
      default -> false;
    };
  }

  /** Whether it must name a group; a package is the group of its name. */
  public boolean needsGroup() {
    return switch (this) {
      case GROUP_SHOW, MOVE, REPLICA_FORGET, PACKAGE_INIT, PACKAGE_RUN, PACKAGE_STOP, PACKAGE_REMOVE -> true;
      default -> false;
    };
  }

  /** Whether daemons of feature level 1 know it. */
  public boolean existsAtLevel1() {
    return switch (this) {
      case HANDOVER, HANDOVER_STATUS -> false;
      case DOCTOR -> false;
      case REPLICA_FORGET, KEY_PLAN, KEY_UPDATE, BACKUP_READ -> false;
      case WHY, FAILOVERS, SIMULATE -> false;
      case GROUP_LIST, GROUP_SHOW, MOVE, DRAIN, UNDRAIN, UPGRADE_STATUS, UPGRADE_FINALIZE, PACKAGE_INIT,
          PACKAGE_RUN, PACKAGE_STOP, PACKAGE_STATUS, PACKAGE_CHECK, PACKAGE_REMOVE ->
          false;
      default -> true;
    };
  }

  /** Whether it leads to a new master, and so takes {@code --accept-data-loss}. */
  public boolean choosesMaster() {
    return this == PROMOTE || this == MOVE || this == ELECT;
  }

  /**
   * Whether it is a step of a longer command and has no verb of its own. It takes {@link Request#argument},
   * and the message of its answer is data. A step may carry a key: offer it only to those who have one.
   */
  public boolean isStep() {
    return this == KEY_PLAN || this == KEY_UPDATE || this == BACKUP_READ;
  }

  /** Whether it is about the store, and says what in a {@link KvRequest}. */
  public boolean isAboutKeys() {
    return this == NOOP || word.startsWith("kv ");
  }

  /** Whether it is about who keeps the store. */
  public boolean isAboutMembers() {
    return word.startsWith("member ");
  }

  /** Whether it speaks of the asked node when it names none. */
  public boolean meansThisNode() {
    return this == START || this == STOP || this == PACKAGE_RUN || this == PACKAGE_STOP;
  }

  /** Whether it says on or off instead of naming a node. */
  public boolean switches() {
    return this == MAINTENANCE;
  }
}
