package dev.koi.cli.command;

import dev.koi.cli.definition.World;
import dev.koi.cli.setup.ConfigPlace;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.core.name.Tiebreak;
import dev.koi.wire.seal.KeyRing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What {@code koi init} and {@code koi join} say to do next. */
final class NextSteps {

  private NextSteps() {}

  /** How to start the nodes of these files. */
  static List<String> start(List<Path> files, World world) {
    String koi = world.typed("koi");
    if (ConfigPlace.isInstalled(files.getFirst())) {
      return List.of(
          "next: systemctl enable --now koinode",
          "      "
              + koi
              + " apply FILE  (on one node, when all have joined; see `"
              + koi
              + " service templates`)",
          "      " + koi + " status");
    }
    List<String> lines = new ArrayList<>();
    lines.add("next: " + koi + " config check -f " + files.getFirst());
    files.forEach(file -> lines.add("      " + world.typed("koinode") + " -f " + file));
    lines.add("      " + koi + " status -f " + files.getFirst());
    return List.copyOf(lines);
  }

  /** Two tokens, since it takes three voters to survive the loss of one; a pair needs one token. */
  static List<String> tokens(KeyRing ring, List<Endpoint> places, Tiebreak tiebreak) {
    return Stream.generate(
            () -> JoinTokenCommand.issue(ring, places, JoinTokenCommand.DEFAULT_LIFETIME))
        .limit(tiebreak == Tiebreak.NONE ? 2 : 1)
        .toList();
  }

  /** A pair with a gateway has no store, so there is no token and no cluster definition. */
  static List<String> withGateway(World world) {
    String koi = world.typed("koi");
    return List.of(
        "next: run this command on both nodes with the same key, and then on both:",
        "      " + koi + " service add vip ADDRESS  (or " + koi + " apply FILE --local)",
        "      systemctl enable --now koinode");
  }

  /** How to use these tokens. */
  static List<String> join(List<String> tokens) {
    List<String> lines = new ArrayList<>();
    lines.add(
        tokens.size() == 1
            ? "Once this node runs, run this on the other node (it works once, for 1 hour):"
            : "Once this node runs, run one of these on each other node (each works once, for 1"
                + " hour):");
    tokens.forEach(token -> lines.add("      koi join " + token));
    lines.add("`koi join-token` prints another token.");
    return lines;
  }
}
