package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Collections;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * An order that was accepted and is not done yet.
 *
 * @param until when the answer is given up; the order itself goes on
 */
record Order(Request request, Plan.Accepted plan, Moment until, Consumer<Response> answer) {

  private enum About {
    MASTER,
    SERVICES,
    DRAIN,
    MAINTENANCE,
    NOTHING,
  }

  /** Whether a later order wants something else of the same group, nodes or cluster. */
  boolean isReplacedBy(Order later) {
    if (about() != later.about()) {
      return false;
    }
    boolean sameGroup = Objects.equals(plan.group(), later.plan.group());
    boolean sharesNode = !Collections.disjoint(plan.nodes(), later.plan.nodes());
    return switch (about()) {
      case MASTER -> sameGroup;
      case SERVICES -> sharesNode && (sameGroup || later.plan.group() == null);
      case DRAIN -> sharesNode;
      case MAINTENANCE -> sameGroup && plan.nodes().equals(later.plan.nodes());
      case NOTHING -> false;
    };
  }

  private About about() {
    return switch (request.command()) {
      case PROMOTE, MOVE, DEMOTE, ELECT -> About.MASTER;
      case START, STOP -> About.SERVICES;
      case DRAIN, UNDRAIN -> About.DRAIN;
      case MAINTENANCE -> About.MAINTENANCE;
      default -> About.NOTHING;
    };
  }
}
