package dev.koi.node.admin.order;

import dev.koi.core.agreed.Change;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What comes of an order when it is given. */
public sealed interface Plan {

  /** Nothing: the answer is this. */
  record Refused(Response response) implements Plan {}

  /**
   * These changes.
   *
   * @param group the one group that it is about; null: all, or none
   * @param nodes whom it is about
   */
  record Accepted(@Nullable GroupName group, Set<NodeId> nodes, List<Change> changes, Completion completion)
      implements Plan {

    public Accepted {
      nodes = Set.copyOf(nodes);
      changes = List.copyOf(changes);
    }
  }

  /** Tells from the nodes' reports whether an order is done. It is asked once the changes are agreed. */
  interface Completion {

    /** The answer, null while there is none. */
    @Nullable Response check(Moment now);
  }

  static Plan refused(Refusal refusal, String why) {
    return new Refused(Response.refused(refusal, why));
  }
}
