package dev.koi.core.rollout;

import dev.koi.core.drill.Drill;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A roll-out that acts on one service. Only a conversion changes the definition with that.
 *
 * @param service null: the group's replicated service
 * @param group null: the one that has the service
 * @param node null: all nodes
 * @param restore null unless the verb is {@link Verb#RESTORE}
 * @param drill null unless the verb is {@link Verb#DRILL}
 * @param full true if a backup must not build on an earlier one; else null, which is not stored
 * @param upgrade null unless the verb is {@link Verb#UPGRADE}. The node is then the master at its
 *     beginning, and all nodes take part
 */
public record Operation(
    Verb verb,
    @Nullable ServiceName service,
    @Nullable GroupName group,
    @Nullable NodeName node,
    @Nullable Restore restore,
    @Nullable Drill drill,
    @Nullable Boolean full,
    @Nullable Upgrade upgrade) {

  public Operation {
    if ((verb == Verb.DRILL) != (drill != null) || (drill != null && restore != null)) {
      throw new IllegalArgumentException("only the verb DRILL has a drill, and it must have one");
    }
    if ((verb == Verb.UPGRADE) != (upgrade != null) || (upgrade != null && restore != null)) {
      throw new IllegalArgumentException(
          "only the verb UPGRADE has an upgrade, and it must have one");
    }
  }

  /** What is done. Most are the name of a script. */
  public enum Verb {
    RESTART,
    RELOAD,
    /** A standby's data is replaced by a copy of the master's. */
    REINIT,
    /** Data that was set aside is deleted. */
    PRUNE,
    BACKUP,
    /** The whole group returns to a point in time. */
    RESTORE,
    /** The service leaves koi on all nodes. The operation's node is the master, which keeps it. */
    HAND_BACK,
    /** Failovers and the restore of a backup are rehearsed. */
    DRILL,
    /** The replicated service gets another major version. */
    UPGRADE;

    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * A restore, and how far it is.
   *
   * @param to a time in UTC, {@code latest}, {@code backup} for the end of that, or {@code
   *     position} or {@code point} with a space and its value
   * @param epoch the group's when it began
   * @param timeline the history to follow; null if the service chooses it
   * @param backup the one to start from; null if the service chooses it
   */
  public record Restore(
      String to, Epoch epoch, Stage stage, @Nullable Long timeline, @Nullable String backup) {

    /** What tells a script the target; {@code id} names this restore. */
    public Map<String, String> variables(long id) {
      Map<String, String> variables = new TreeMap<>();
      variables.put("KOI_RESTORE_TO", to);
      variables.put("KOI_RESTORE_ID", Long.toString(id));
      if (timeline != null) {
        variables.put("KOI_RESTORE_TIMELINE", timeline.toString());
      }
      if (backup != null) {
        variables.put("KOI_RESTORE_BACKUP", backup);
      }
      return variables;
    }

    /** Whether it names a backup, a position or a point. */
    public boolean namesMoreThanATime() {
      return backup != null || isAtMark();
    }

    boolean isAtMark() {
      return to.startsWith("position ") || to.startsWith("point ");
    }

    Restore in(Epoch began, Stage next) {
      return new Restore(to, began, next, timeline, backup);
    }
  }

  /** The stages of a restore. Each is stored before it begins, so a new leader continues there. */
  public enum Stage {
    /**
     * The node recovers a copy beside its data, and then the group stops. Nothing is changed yet.
     */
    PREPARE,
    /** The replica set becomes outdated, and then the node puts the copy in place. */
    INSTALL,
    /** The node is promoted, and the others follow it. */
    PROMOTE,
  }

  /** A rolling restart or reload. */
  public static Operation of(
      Verb verb, ServiceName service, @Nullable GroupName group, @Nullable NodeName node) {
    return new Operation(verb, service, group, node, null, null, null, null);
  }

  /** A drill of all standbys, or only of this node. */
  public static Operation ofDrill(@Nullable GroupName group, @Nullable NodeName node, Drill drill) {
    return new Operation(Verb.DRILL, null, group, node, null, drill, null, null);
  }

  /** An upgrade of the group's replicated service. */
  public static Operation ofUpgrade(
      @Nullable GroupName group, @Nullable NodeName master, Upgrade upgrade) {
    return new Operation(Verb.UPGRADE, null, group, master, null, null, null, upgrade);
  }

  /** The same drill in another state. */
  public Operation with(Drill next) {
    return ofDrill(group, node, next);
  }

  /** What its script gets beside the usual variables; {@code id} names this operation. */
  public Map<String, String> variables(long id) {
    Map<String, String> variables = new TreeMap<>();
    variables.put("KOI_ORDERED", "1");
    if (asksForFullBackup()) {
      variables.put("KOI_BACKUP_FULL", "1");
    }
    if (restore != null) {
      variables.put("KOI_RESTORE", restore.stage().name().toLowerCase(Locale.ROOT));
      variables.putAll(restore.variables(id));
    }
    if (upgrade != null) {
      variables.putAll(upgrade.variables());
      variables.put("KOI_UPGRADE_MASTER", String.valueOf(node));
    }
    return variables;
  }

  /** Whether this node may have a step in it. */
  public boolean concerns(NodeName name) {
    return node == null || node.equals(name) || upgrade != null;
  }

  public boolean asksForFullBackup() {
    return Boolean.TRUE.equals(full);
  }

  /** The service's name, or else the group's. */
  public String subject() {
    return service != null ? service.text() : String.valueOf(group);
  }

  Operation in(Upgrade.Stage next) {
    return ofUpgrade(group, node, Objects.requireNonNull(upgrade).in(next));
  }

  Operation in(Stage next) {
    Restore was = Objects.requireNonNull(restore);
    return new Operation(verb, service, group, node, was.in(was.epoch(), next), null, null, null);
  }
}
