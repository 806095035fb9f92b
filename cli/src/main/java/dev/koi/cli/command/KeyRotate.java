package dev.koi.cli.command;

import dev.koi.cli.change.DefinitionClient;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.request.Refused;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.Steps;
import dev.koi.cli.setup.NewCluster;
import dev.koi.config.keys.BadKeyFile;
import dev.koi.config.keys.Key;
import dev.koi.config.keys.KeyRotation;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** {@code koi key rotate}: takes all nodes through the steps of a {@link KeyRotation}. */
@CommandLine.Command(name = "rotate")
final class KeyRotate implements Callable<Integer>, Documented {

  /** For datagrams under the old key to arrive, and for the guards to get their new tickets. */
  private static final Duration SETTLE = Duration.ofSeconds(1);

  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(15);

  private final Options options;
  private final World world;
  private final Steps steps;

  @Option(
      names = "--without",
      paramLabel = "LIST",
      description =
          "Names or addresses of nodes that are gone for good, separated by commas. They are locked"
              + " out.")
  private String without = "";

  private record Node(String id, String name) {}

  KeyRotate(Options options, World world) {
    this.options = options;
    this.world = world;
    this.steps = new Steps(options, world);
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.FILES,
        "Replaces the cluster key on all nodes while they run. No master moves. It is refused while"
            + " a node is not heard. If it is interrupted the cluster keeps working, and running it"
            + " again finishes it.",
        "koi key rotate",
        "koi key rotate --without c  # c was stolen");
  }

  @Override
  public Integer call() {
    Reply reply = new Reply("koi key rotate", options, world);
    try {
      List<Node> nodes = plan();
      KeyRotation.NewKey key = key(nodes);
      try {
        nodes = rotate(nodes, key);
      } catch (Steps.Failed e) {
        throw e.within(
            "", "\nThe cluster keeps working. To finish the rotation, run this command again.");
      }
      return reply.done(
          "The cluster key is now "
              + key.key().id()
              + " on "
              + names(nodes)
              + ". Unused join tokens, and copies of"
              + " the old key file, no longer work."
              + (key.signs()
                  ? ""
                  : "\n"
                      + "The old key can still read the definition's secrets. To end that, run"
                      + " `koi upgrade finalize`, and rotate again."));
    } catch (Steps.Failed e) {
      return e.report(reply);
    }
  }

  /**
   * The first node accepts first and drops last. As a node takes part in one rotation at a time,
   * two that are begun at once cannot interleave.
   */
  private List<Node> rotate(List<Node> planned, KeyRotation.NewKey next) throws Steps.Failed {
    Key key = next.key();
    Set<Node> accepted = new LinkedHashSet<>();
    List<Node> nodes = planned;
    while (!accepted.containsAll(nodes)) {
      for (Node node : nodes) {
        if (accepted.add(node)) {
          update(node, KeyRotation.ACCEPT + " " + next.line());
        }
      }
      nodes = plan(); // a node may have joined before the leader knew of the rotation
    }
    steps.progress("1/3 the new key is accepted by " + names(nodes));
    for (Node node : nodes) {
      update(node, KeyRotation.SEAL + " " + key.id());
    }
    steps.progress("2/3 all nodes send with the new key");
    Steps.pause(SETTLE);
    String stored = next.signs() ? storedBundles() : "";
    for (Node node : nodes.reversed()) {
      update(node, KeyRotation.DROP + " " + key.id() + stored);
    }
    steps.progress("3/3 the old key is dropped");
    return nodes;
  }

  private List<Node> plan() throws Steps.Failed {
    return steps
        .order(Request.of(Command.KEY_PLAN).with(without.replace(" ", ""), STEP_TIMEOUT))
        .lines()
        .map(line -> line.split(" ", 2))
        .map(words -> new Node(words[0], words[1]))
        .toList();
  }

  /** That of an unfinished rotation, or a new one. */
  private KeyRotation.NewKey key(List<Node> nodes) throws Steps.Failed {
    for (Node node : nodes) {
      String line = update(node, KeyRotation.SHOW);
      if (!line.isEmpty()) {
        try {
          KeyRotation.NewKey key = KeyRotation.NewKey.parse(line);
          steps.progress("resuming the rotation to key " + key.key().id());
          return key;
        } catch (BadKeyFile e) {
          throw new Steps.Failed(Refusal.FAILED, "node " + node.name() + ": " + e.getMessage());
        }
      }
    }
    String id =
        LocalDate.now(ZoneOffset.UTC)
            + "-"
            + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    return new KeyRotation.NewKey(
        NewCluster.freshKey(id).sealing(), level() >= FeatureLevel.DEFINITION_KEY);
  }

  private int level() throws Steps.Failed {
    try {
      return Objects.requireNonNull(new DefinitionClient(world, options).status().level());
    } catch (Refused e) {
      throw new Steps.Failed(e.refusal(), e.text());
    }
  }

  /**
   * The ids of the revisions' bundles, each after a space. By now all nodes sign with the new key.
   */
  private String storedBundles() throws Steps.Failed {
    try {
      return new DefinitionClient(world, options)
          .log().revisions().stream()
              .map(revision -> " " + revision.bundle())
              .distinct()
              .collect(Collectors.joining());
    } catch (Refused e) {
      if (e.refusal() == Refusal.NO_STORE) {
        return "";
      }
      throw new Steps.Failed(e.refusal(), e.text());
    }
  }

  private String update(Node node, String step) throws Steps.Failed {
    try {
      return steps.order(Request.about(Command.KEY_UPDATE, node.id()).with(step, STEP_TIMEOUT));
    } catch (Steps.Failed e) {
      throw e.within("node " + node.name() + ": ", "");
    }
  }

  private static String names(List<Node> nodes) {
    return nodes.stream().map(Node::name).collect(Collectors.joining(", "));
  }
}
