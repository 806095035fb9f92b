package dev.koi.cli.command;

import dev.koi.cli.client.Daemon;
import dev.koi.cli.definition.CommandParent;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.WitnessRow;
import dev.koi.cli.render.WitnessText;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.WitnessClient;
import dev.koi.cli.setup.WitnessFiles;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** {@code koi witness}, and the commands below it that only read. */
final class WitnessCommands {

  private WitnessCommands() {}

  static CommandLine witness(Options options, World world) {
    Page page =
        new Page(
            Purpose.FILES,
            "Manages the clusters of the witness on this machine. One process, 'koinode --witness',"
                + " is the third voter of each.",
            "koi witness list");
    return new CommandLine(new CommandParent(page))
        .addSubcommand(new WitnessAdd(options, world))
        .addSubcommand(new ListAll(options, world))
        .addSubcommand(new Status(options, world))
        .addSubcommand(new WitnessRemove(options, world));
  }

  /** {@code koi witness list}. */
  @CommandLine.Command(name = "list")
  static final class ListAll extends WitnessCommand {

    /** Half of the connections that the witness's socket takes. */
    private static final int THREADS = 32;

    ListAll(Options options, World world) {
      super(options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.FILES,
          "Lists the clusters, and whether the witness votes in each. It asks each cluster's"
              + " leader.",
          "koi witness list");
    }

    @Override
    public List<String> exitCodes() {
      return List.of(
          "0:the witness votes in every cluster",
          "1:it does not",
          "2:wrong arguments",
          "3:no witness runs");
    }

    @Override
    int run(WitnessFiles files, Reply reply) throws IOException, Daemon.Unreachable {
      WitnessClient client = new WitnessClient(files);
      var _ = client.hosting("any"); // also a witness without clusters must be running
      List<WitnessRow> rows = rows(client, files.layout().clusters());
      if (options.format == Options.Format.JSON) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("version", Request.VERSION);
        json.put("clusters", rows.stream().map(WitnessRow::fields).toList());
        world.out().println(new String(JsonObjects.write(json), StandardCharsets.UTF_8));
      } else {
        world.out().print(WitnessText.render(rows));
      }
      boolean votes = rows.stream().allMatch(row -> row.state() == WitnessRow.State.VOTER);
      return votes ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Side by side, because each cluster without a leader takes seconds. */
    private static List<WitnessRow> rows(WitnessClient client, List<String> clusters)
        throws IOException, Daemon.Unreachable {
      try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
        List<Future<WitnessRow>> asked =
            clusters.stream().map(name -> threads.submit(() -> client.row(name))).toList();
        List<WitnessRow> rows = new ArrayList<>();
        for (Future<WitnessRow> row : asked) {
          rows.add(row.get());
        }
        return rows;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof Daemon.Unreachable unreachable) {
          throw unreachable;
        }
        throw new IllegalStateException(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
    }
  }

  /** {@code koi witness status}. */
  @CommandLine.Command(name = "status")
  static final class Status extends WitnessCommand {

    @Parameters(paramLabel = "NAME", description = "The cluster, as in 'koi witness list'.")
    private String cluster = "";

    Status(Options options, World world) {
      super(options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.FILES,
          "Shows 'koi status' of one of the clusters. Other commands reach it with -f and the"
              + " koi.conf in its folder.",
          "koi witness status shop");
    }

    @Override
    public List<String> exitCodes() {
      return List.of(
          "0:the cluster is OK",
          "1:there is no such cluster",
          "2:wrong arguments",
          "3:its elector does not run",
          "4:any verdict but OK and MAINTENANCE");
    }

    @Override
    void checkArguments() {
      checkName(cluster);
    }

    @Override
    int run(WitnessFiles files, Reply reply) throws IOException, Daemon.Unreachable {
      requireCluster(files, cluster);
      WitnessClient client = new WitnessClient(files);
      if (client.hosting(cluster).refusal() != null) {
        WitnessRow row = client.row(cluster);
        return reply.refused(
            Refusal.UNREACHABLE, cluster + " is " + row.state().word() + " here: " + row.problem());
      }
      List<String> words = new ArrayList<>(List.of("status", "-f"));
      words.add(files.layout().configuration(cluster).toString());
      words.addAll(List.of("-o", options.format.name().toLowerCase(Locale.ROOT)));
      if (options.colour != null) {
        words.add(options.colour ? "--color" : "--no-color");
      }
      return Commands.run(words.toArray(String[]::new), world);
    }
  }
}
