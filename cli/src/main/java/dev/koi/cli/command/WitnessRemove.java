package dev.koi.cli.command;

import dev.koi.cli.client.Daemon;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.WitnessRow;
import dev.koi.cli.render.WitnessRow.State;
import dev.koi.cli.request.Consent;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.WitnessClient;
import dev.koi.cli.setup.WitnessFiles;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code koi witness remove}: leaves a cluster, stops its elector, and deletes its folder. */
@CommandLine.Command(name = "remove")
final class WitnessRemove extends WitnessCommand {

  private static final Duration STOP_PATIENCE = Duration.ofSeconds(30);
  private static final Set<State> HEARS_LEADER =
      EnumSet.of(State.VOTER, State.LEARNER, State.NOT_MEMBER, State.NOT_VOTING);

  @Parameters(paramLabel = "NAME", description = "The cluster, as in 'koi witness list'.")
  private String cluster = "";

  @Option(names = "--yes", description = "Do not ask first.")
  private boolean yes;

  @Option(
      names = "--force",
      description = "Only stop the elector and delete the folder; the cluster is not told.")
  private boolean force;

  WitnessRemove(Options options, World world) {
    super(options, world);
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.FILES,
        "Takes this witness out of a cluster. It deletes that cluster's key and files here. Asks"
            + " first on a terminal; elsewhere --yes is needed.",
        "koi witness remove shop",
        "koi witness remove shop --force  # the cluster no longer exists");
  }

  @Override
  void checkArguments() {
    checkName(cluster);
  }

  @Override
  int run(WitnessFiles files, Reply reply) throws IOException, Daemon.Unreachable {
    requireCluster(files, cluster);
    options.yes = yes;
    Response refusal =
        Consent.refusal(
            "take the witness's vote from " + cluster + ", and delete its key?", options, world);
    if (refusal != null) {
      return reply.refused(
          Objects.requireNonNull(refusal.refusal()), String.valueOf(refusal.message()));
    }
    WitnessClient client = new WitnessClient(files);
    try (FileChannel _ = files.lock()) {
      String obstacle = force ? null : leave(client);
      if (obstacle != null) {
        return reply.failed(
            "the witness cannot leave %s, so nothing is deleted: %s\nnext: run `koi member remove` in that"
                    .formatted(cluster, obstacle)
                + " cluster if it still exists, then this command with --force");
      }
      files.disable(cluster, "`koi witness remove` has not finished; run it again with --force");
      awaitStop(client);
      files.delete(cluster);
    }
    return reply.done(
        "removed "
            + cluster
            + (force
                ? "; if that cluster still lists this witness, run `koi member remove` there"
                : ""));
  }

  /** Null once the cluster no longer counts the witness; otherwise why it may. */
  private @Nullable String leave(WitnessClient client) throws IOException, Daemon.Unreachable {
    WitnessRow row = client.row(cluster);
    if (!HEARS_LEADER.contains(row.state())) {
      return Objects.requireNonNullElse(row.problem(), "its state is " + row.state().word());
    }
    // Also if it is no member: the cluster may still expect it to become one.
    Response answer = client.askElector(cluster, Command.MEMBER_REMOVE, row.node());
    boolean left = answer.refusal() == null || answer.refusal() == Refusal.UNKNOWN_NODE;
    return left ? null : String.valueOf(answer.message());
  }

  private void awaitStop(WitnessClient client) throws IOException, Daemon.Unreachable {
    long deadline = System.nanoTime() + STOP_PATIENCE.toNanos();
    try {
      while (client.hosting(cluster).refusal() != Refusal.UNKNOWN_GROUP) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException(
              "the elector of %s has not stopped; restart the witness, and run this again with --force"
                  .formatted(cluster));
        }
        pause();
      }
    } catch (Daemon.Unreachable e) {
      if (e.wasAsked()) { // otherwise no witness runs, and so no elector
        throw e;
      }
    }
  }
}
