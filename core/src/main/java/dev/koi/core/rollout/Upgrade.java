package dev.koi.core.rollout;

import dev.koi.core.name.Epoch;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The upgrade of a replicated service to another major version, and how far it is.
 *
 * @param to the version, such as {@code 18} or {@code 11.8}
 * @param program the new server program; null if the service finds it
 * @param epoch the group's when it began
 * @param link whether a conversion may reuse the master's files, because a standby keeps a copy
 */
public record Upgrade(String to, @Nullable String program, Stage stage, Epoch epoch, boolean link) {

  /** How a service gets its new version. */
  public enum Way {
    /** The group stops, the master's data is converted, and the standbys are copied anew. */
    CONVERSION,
    /** The standbys are upgraded one at a time, and the master after a move. */
    NODE_BY_NODE;

    /** As scripts and the API say it. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Each is stored before it begins, so a new leader continues there. */
  public enum Stage {
    /** Only in a preview: the nodes say which {@link Way} their service takes. */
    DESCRIBE,
    /** The only stage of {@link Way#NODE_BY_NODE}. */
    NODES,
    /** The first stage of a conversion. Every node prepares it while the service runs. */
    PREPARE,
    /** The master is demoted, and the replicas tell their final positions. */
    STOP,
    /** The master converts its data, and installs the new revision. */
    CONVERT,
    /** The converted node may be granted the group. */
    GRANT,
    /** A failure or an order has stopped {@link #GRANT}, but the grant may have been made. */
    WITHDRAW,
    /** The converted node was granted the group, and has yet to be promoted. */
    FOLLOW,
    /** The standbys install the new revision, and the master does what need not delay clients. */
    FINISH,
  }

  public Upgrade {
    if (!isVersion(to)) {
      throw new IllegalArgumentException("expected a version such as 18 or 11.8, found " + to);
    }
  }

  /** As a user asks for it. */
  public static Upgrade asked(String to, @Nullable String program) {
    return new Upgrade(to, program, Stage.DESCRIBE, Epoch.NONE, false);
  }

  public static boolean isVersion(String text) {
    return text.matches("[1-9]\\d{0,2}(\\.\\d{1,3})?");
  }

  /** The same in the first stage of that way. */
  public Upgrade by(Way way) {
    return in(way == Way.CONVERSION ? Stage.PREPARE : Stage.NODES);
  }

  /** Whether no data or program has been changed before this stage, so that checks make sense. */
  public boolean isInFirstStage() {
    return stage == Stage.NODES || stage == Stage.PREPARE;
  }

  /** Whether the converted node has not been seen with its grant yet. */
  boolean isBeforeGrant() {
    return stage != Stage.FOLLOW && stage != Stage.FINISH;
  }

  Upgrade in(Stage next) {
    return new Upgrade(to, program, next, epoch, link);
  }

  /** The step that runs the script {@code upgrade} in this stage; null if there is none. */
  ServiceChange.@Nullable Kind step() {
    return switch (stage) {
      case DESCRIBE, PREPARE -> ServiceChange.Kind.PREPARE_UPGRADE;
      case NODES, CONVERT -> ServiceChange.Kind.UPGRADE;
      case FINISH -> ServiceChange.Kind.FINISH_UPGRADE;
      case STOP, GRANT, WITHDRAW, FOLLOW -> null;
    };
  }

  /**
   * One node's step in this stage of a conversion; null if it has none. The master converts and
   * gets the revision in one step, because its service would undo the conversion if it started
   * between.
   */
  public ServiceChange.@Nullable Kind stepOf(boolean isConverted, boolean hasRevision) {
    return switch (stage) {
      case CONVERT -> isConverted && !hasRevision ? step() : null;
      case FOLLOW, FINISH -> hasRevision ? step() : ServiceChange.Kind.RESTART;
      case DESCRIBE, NODES, PREPARE, STOP, GRANT, WITHDRAW -> step();
    };
  }

  Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    variables.put(
        "KOI_UPGRADE", stage == Stage.NODES ? "node" : stage.name().toLowerCase(Locale.ROOT));
    variables.put("KOI_UPGRADE_TO", to);
    if (program != null) {
      variables.put("KOI_UPGRADE_PROGRAM", program);
    }
    if (link) {
      variables.put("KOI_UPGRADE_LINK", "1");
    }
    return variables;
  }
}
