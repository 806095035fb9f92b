package dev.koi.core.impact;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;

/** Asks the services of one group on one node what an occasion would lose or interrupt. */
public record ImpactQuestion(NodeName node, GroupName group, Occasion occasion) {

  /** The longest that a plan waits for its answers. */
  public static final Duration LONGEST_WAIT = Duration.ofSeconds(15);

  public ImpactQuestion {
    Objects.requireNonNull(node, "a question needs a node");
    Objects.requireNonNull(group, "a question needs a group");
    Objects.requireNonNull(occasion, "a question needs an occasion");
  }

  public boolean isAboutFailover() {
    return occasion == Occasion.FAILOVER;
  }

  /** What would happen to the node. */
  public enum Occasion {
    /** It hands the group over to another node. */
    MOVE,
    /** The service stops and starts again, and keeps its role. */
    RESTART,
    /** It is lost while it is master. */
    FAILOVER,
    /** It takes the group over. */
    SUCCESSOR;

    /** As a script is told. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
