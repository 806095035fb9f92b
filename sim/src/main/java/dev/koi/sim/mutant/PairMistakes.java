package dev.koi.sim.mutant;

import java.util.List;

/** Mistakes against the rules for two machines with a store (SAFETY P1 to P8). */
final class PairMistakes {

  static final String WORLD = "pair";

  private static final String RAFT = "core/src/main/java/dev/koi/core/raft/";
  private static final String VIEW = RAFT + "PairView.java";
  private static final String MONITOR = "core/src/main/java/dev/koi/core/pair/PairMonitor.java";
  private static final String TURNS = "core/src/main/java/dev/koi/core/pair/FenceTurns.java";

  static final List<Mutant> ALL =
      List.of(
          of("pair-start-trusts-its-log", RAFT + "Elections.java", " && turn.pair.answered()", ""),
          of(
              "pair-alone-before-first-commit",
              VIEW,
              "hasOwnCommit() && committed().isSet()",
              "role instanceof Role.Leader && committed().isSet()"),
          of("pair-takeover-without-token", VIEW, " && latest().holds(self, state.token())", ""),
          of("pair-takeover-before-commit", VIEW, "complete = isCommitted() && ", "complete = "),
          new Mutant(
              "pair-answers-while-fencing",
              WORLD,
              MONITOR,
              List.of(
                  new Mutant.Edit("if (isFencing()\n", "if (false\n"),
                  new Mutant.Edit("probe.reply() && isFencing()", "false"),
                  new Mutant.Edit("answered, isFencing())", "answered, false)"))),
          of(
              "pair-agent-succeeds-early",
              "sim/src/main/java/dev/koi/sim/pair/FenceAgent.java",
              "off + chance.millis(1, 100)",
              "chance.millis(1, 100)"),
          of(
              "pair-discarded-token-used",
              MONITOR,
              "token = random.getAsLong()",
              "token = discarded != 0 ? discarded : random.getAsLong()"),
          of(
              "pair-discarded-token-recorded",
              MONITOR,
              "new PairState(token,",
              "new PairState(token | discarded,"),
          of(
              "pair-late-request-obeyed",
              RAFT + "PairChanges.java",
              " && view.latest().holds(peer, input.token())",
              ""),
          of(
              "pair-silence-before-manual-committed",
              VIEW,
              " && committed().tiebreak() == Tiebreak.MANUAL",
              ""),
          new Mutant(
              "pair-confirm-dead-keeps-store",
              WORLD,
              VIEW,
              List.of(
                  new Mutant.Edit("|| mayTakeOver()", "|| isComplete()"),
                  new Mutant.Edit(
                      "boolean mayTakeOver() {",
                      "boolean mayTakeOver() { return !actsAlone(); } boolean isComplete() {"))),
          of("pair-fences-late-in-its-turn", TURNS, " && turn != before", ""),
          of("pair-fences-though-it-cannot-serve", TURNS, "(turn > 0 || ", "(true || "),
          of("pair-keeps-its-vote-in-maintenance", MONITOR, " || unfenceable", ""),
          of("pair-same-generations", RAFT + "Generations.java", "? EVEN : ODD", "? ALL : ALL"),
          of(
              "pair-third-node-joins",
              RAFT + "MembershipChange.java",
              "paired = turn.members().pair().isSet()",
              "paired = turn.members().pair().isSet()"
                  + " && turn.members().electors().contains(asked.change().member().name())"));

  private PairMistakes() {}

  private static Mutant of(String name, String file, String from, String to) {
    return new Mutant(name, WORLD, file, List.of(new Mutant.Edit(from, to)));
  }
}
