package dev.koi.node.admin;

import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;

/** The answers to an order that did not come to an end. */
public final class Outcomes {

  private Outcomes() {}

  public static Response stopping() {
    return Response.refused(Refusal.STOPPING, "this node is stopping; koi status shows the progress");
  }

  public static Response notInTime() {
    return Response.refused(
        Refusal.NOT_IN_TIME, "not done in time; it continues (koi status shows the progress)");
  }

  static Response noQuorum() {
    return Response.refused(Refusal.NO_QUORUM, "too few electors are heard; it goes on when they are back");
  }
}
