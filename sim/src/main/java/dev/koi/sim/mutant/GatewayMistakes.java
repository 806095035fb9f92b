package dev.koi.sim.mutant;

import dev.koi.sim.mutant.Mutant.Edit;
import java.util.List;

/** Mistakes in {@code tiebreak gateway}. */
final class GatewayMistakes {
  static final String WORLD = "gateway";

  private static final String WATCH = "core/src/main/java/dev/koi/core/gateway/AddressWatch.java";

  static final List<Mutant> ALL =
      List.of(
          of("gateway-one-unanswered-probe", "quiet.compareTo(wait) > 0", "quiet.isPositive()"),
          of("gateway-nobody-yields", "|| yields", ""),
          new Mutant(
              "gateway-peer-need-not-reply",
              WORLD,
              "core/src/main/java/dev/koi/core/gateway/PeerMachine.java",
              List.of(
                  new Edit(
                      "replies.asking(now);",
                      "replies.asking(now); received(List.of(new ArpPacket(true, known.mac(),"
                          + " known.address(), gateway)));"))));

  private GatewayMistakes() {}

  private static Mutant of(String name, String from, String to) {
    return new Mutant(name, WORLD, WATCH, List.of(new Edit(from, to)));
  }
}
