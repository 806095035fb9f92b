package dev.koi.cli.request;

import dev.koi.cli.client.Daemon;
import dev.koi.cli.client.SocketPlace;
import dev.koi.cli.render.Problems;
import dev.koi.cli.render.WitnessRow;
import dev.koi.cli.render.WitnessRow.State;
import dev.koi.cli.setup.WitnessFiles;
import dev.koi.config.Configuration;
import dev.koi.config.WitnessLayout;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.Verdict;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Asks a witness and its electors. */
public final class WitnessClient {

  private static final Duration PATIENCE = Duration.ofSeconds(15);

  /** For the answer of a leader. */
  private static final long LEADER_MILLIS = 5_000;

  /** Longer than any profile's election timeout. */
  private static final long SILENT_MILLIS = 2_000;

  private final WitnessLayout layout;
  private final WitnessFiles files;

  public WitnessClient(WitnessFiles files) {
    this.layout = files.layout();
    this.files = files;
  }

  /** Has the witness look at its folder. The answer is done if it runs the cluster's elector. */
  public Response hosting(String cluster) throws Daemon.Unreachable {
    Request request = Request.ofGroup(Command.STATUS, cluster, null);
    return ask(layout.runDir().resolve("koi.sock"), request);
  }

  /** What to say if the witness itself does not answer. */
  public String unreachable(Daemon.Unreachable why) {
    if (why.wasAsked()) {
      return "the witness of " + layout.root() + " does not answer: " + why.getMessage();
    }
    return "no witness runs for " + layout.root() + "; start it with " + startCommand(layout);
  }

  public static String startCommand(WitnessLayout layout) {
    return layout.equals(WitnessLayout.DEFAULT)
        ? "`systemctl enable --now koi-witness`"
        : "`koinode --witness " + layout.root() + "`";
  }

  /** Asks the cluster's elector, which has its cluster's leader answer within a few seconds. */
  public Response askElector(String cluster, Command command, @Nullable String node)
      throws IOException {
    Request request = Request.about(command, node).withOptions(null, false, false, LEADER_MILLIS);
    Path socket = SocketPlace.find(List.of(layout.configuration(cluster))).socket();
    if (!socket.toRealPath().startsWith(layout.folder(cluster).toRealPath())) {
      throw new IOException(
          layout.configuration(cluster) + " names no node.run_dir in its own folder");
    }
    try {
      return ask(socket, command == Command.STATUS ? request.summarized() : request);
    } catch (Daemon.Unreachable e) {
      return Response.refused(
          Refusal.UNREACHABLE, "the elector does not answer on " + socket + ": " + e.getMessage());
    }
  }

  private static Response ask(Path socket, Request request) throws Daemon.Unreachable {
    return new Daemon(socket, PATIENCE, _ -> {}).ask(request, PATIENCE, _ -> {});
  }

  /** What the witness is to this cluster now. */
  public WitnessRow row(String cluster) throws Daemon.Unreachable {
    Configuration configuration = files.configuration(cluster);
    Row row = new Row(cluster, configuration == null ? null : configuration.node());
    Response hosting = hosting(cluster);
    try {
      String disabled = files.whyDisabled(cluster);
      if (disabled != null && hosting.refusal() == Refusal.UNKNOWN_GROUP) {
        String why =
            disabled.isEmpty() ? "delete " + layout.disabled(cluster) + " to start it" : disabled;
        return row.of(State.DISABLED, null, why);
      }
      if (hosting.refusal() != null) {
        State state = hosting.refusal() == Refusal.FAILED ? State.STOPPED : State.STARTING;
        return row.of(state, null, hosting.message());
      }
      if (row.node() == null) {
        String check = "koi config check -f " + layout.configuration(cluster);
        return row.of(
            State.UNKNOWN,
            null,
            "the elector runs, but its koi.conf is not valid any more; run `" + check + "`");
      }
      Response answer = askElector(cluster, Command.STATUS, null);
      StatusView status = answer.status();
      if (status == null) {
        return row.of(State.UNKNOWN, null, answer.message());
      }
      return status.leader() == null
          ? row.of(State.NO_LEADER, status, null)
          : row.of(status, askElector(cluster, Command.MEMBER_LIST, null));
    } catch (IOException e) {
      return row.of(
          hosting.refusal() == null ? State.UNKNOWN : State.STOPPED, null, Problems.of(e));
    }
  }

  /** Builds the row of one cluster from the answers. */
  private record Row(String cluster, Configuration.@Nullable Node settings) {

    @Nullable String node() {
      return settings == null || settings.name() == null ? null : settings.name().text();
    }

    WitnessRow of(StatusView status, Response list) {
      MembersView members = list.members();
      if (members == null) {
        return of(State.NO_LEADER, status, list.message());
      }
      // A member that has lost its files is listed twice until it has replaced its former self.
      State state =
          members.members().stream()
              .filter(member -> Objects.equals(member.name(), node()))
              .map(Row::state)
              .sorted()
              .findFirst()
              .orElse(State.NOT_MEMBER);
      String why =
          switch (state) {
            case NOT_MEMBER -> "the cluster has no member " + node();
            case LEARNER -> "it votes once it has copied the store and is promoted";
            case NOT_VOTING -> "the leader, " + status.leader() + ", gets no answer from its store";
            case VOTER, NO_LEADER, UNKNOWN, STARTING, STOPPED, DISABLED -> null;
          };
      return of(state, status, why);
    }

    private static State state(MembersView.Member member) {
      Long silent = member.heardMillis();
      return switch (member.role()) {
        case LEADER -> State.VOTER;
        case LEARNER -> State.LEARNER;
        case VOTER -> silent != null && silent < SILENT_MILLIS ? State.VOTER : State.NOT_VOTING;
      };
    }

    /**
     * A problem of the witness's own says more than {@code why}, and that more than the cluster's.
     */
    WitnessRow of(State state, @Nullable StatusView status, @Nullable String why) {
      List<StatusView.Problem> all = status == null ? List.of() : status.problems();
      List<StatusView.Problem> own =
          all.stream().filter(p -> p.node() != null && p.node().equals(node())).toList();
      String problem = why;
      if (!own.isEmpty()) {
        problem = text(own.getFirst());
      } else if (why == null
          && status != null
          && status.verdict() != Verdict.OK
          && !all.isEmpty()) {
        problem = text(all.getFirst());
      }
      return new WitnessRow(
          cluster,
          state,
          node(),
          settings == null ? null : Integer.valueOf(settings.port()),
          status == null ? null : status.verdict(),
          status == null ? null : status.leader(),
          problem);
    }

    private static String text(StatusView.Problem problem) {
      return (problem.node() == null ? "" : problem.node() + ": ")
          + problem.text()
          + (problem.next() == null ? "" : "\nnext: " + problem.next());
    }
  }
}
