package dev.koi.cli.request;

import dev.koi.cli.definition.CommandDefinition;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Output;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Words;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ImpactView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a command by its definition: asks for confirmation, sends the request and prints the answer.
 */
public final class Asking {

  private final World world;
  private final Invocation line;
  private final Options options;
  private final RequestSender sender;

  public Asking(World world, Invocation line) {
    this.world = world;
    this.line = line;
    this.options = line.options();
    this.sender = new RequestSender(world, options);
  }

  /** Returns the exit code. */
  public int run() {
    if (options.wait != null) {
      return StatusWait.run(world, line, options.wait);
    }
    // A single request is sent as typed first, so that a group's own name costs no second one.
    boolean single =
        !options.watch
            && line.definition().action() == null
            && line.definition().confirmation() == null;
    Response first = single ? confirmedAnswer() : null;
    try {
      Invocation resolved =
          first == null || ServiceArguments.mayHelp(line, first)
              ? ServiceArguments.resolve(line, world)
              : null;
      if (resolved != null) {
        return new Asking(world, resolved).runAsTyped();
      }
    } catch (Refused e) {
      return new Output(line, world).message(Response.refused(e.refusal(), e.text()));
    }
    return first == null ? runAsTyped() : print(first);
  }

  private int runAsTyped() {
    if (options.watch) {
      return Watch.forEver(world, line);
    }
    var action = line.definition().action();
    if (action != null) {
      return action.applyAsInt(line, world);
    }
    return print(confirmedAnswer());
  }

  private Response confirmedAnswer() {
    Response refusal = confirm();
    return refusal == null ? answerWithProgress() : refusal;
  }

  public RequestSender sender() {
    return sender;
  }

  /**
   * Sends the line's request. One that cannot be made is refused like one that the daemon rejects.
   */
  public Response answer() {
    try {
      return sender.answer(line.definition().request().apply(line));
    } catch (IllegalArgumentException e) {
      return Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  /** Prints an answer and returns the exit code. */
  public int print(Response response) {
    return line.definition().renderer().print(response, new Output(line, world));
  }

  /** Returns null if the command may go on. */
  private @Nullable Response confirm() {
    if (options.acceptDataLoss) {
      return confirmDataLoss();
    }
    if (OrderImpacts.appliesTo(line.command())) {
      return confirmMove();
    }
    CommandDefinition.Confirmation confirmation = line.definition().confirmation();
    return confirmation != null
            && (confirmation.ofScriptsToo() || world.in().terminal().getAsBoolean())
        ? Consent.refusal(confirmation.question().apply(line), options, world)
        : null;
  }

  /** Says what the move would lose, and what is wrong on its target. Only a person is asked. */
  private @Nullable Response confirmMove() {
    boolean terminal = world.in().terminal().getAsBoolean();
    boolean drains = line.command() == Command.DRAIN;
    List<String> doubts = new ArrayList<>();
    // A node may be ready for a move although its service would not work there.
    StatusView status = terminal && !drains ? quietStatus().status() : null;
    if (status != null) {
      doubts.addAll(TargetProblems.of(status.problems(), line.node()));
    }
    for (ImpactView impact : impacts(terminal)) {
      if (impact.isCaution()) {
        doubts.add(impact.text());
      } else if (terminal) {
        world.err().println("note: " + Words.oneLine(impact.text()));
      }
    }
    doubts.forEach(text -> world.err().println("warning: " + Words.oneLine(text)));
    String order = drains ? "drain" : "move to " + line.node();
    return doubts.isEmpty() || !terminal
        ? null
        : Consent.refusal(order + " all the same?", options, world);
  }

  /** An order that must not wait asks no service, and neither does one that a program reads. */
  private List<ImpactView> impacts(boolean terminal) {
    if (options.force || (!terminal && (options.noWait || options.format == Options.Format.JSON))) {
      return List.of();
    }
    try {
      return OrderImpacts.of(line.definition().request().apply(line), terminal, this::quietAnswer);
    } catch (IllegalArgumentException _) {
      return List.of(); // The order itself is refused next, with that cause.
    }
  }

  /** Without a status the order is sent all the same, and its own answer says what is wrong. */
  private @Nullable Response confirmDataLoss() {
    StatusView status = quietStatus().status();
    if (status == null) {
      return null;
    }
    String group = Objects.requireNonNullElse(line.group(), GroupName.DEFAULT.text());
    String named =
        status.nodes().stream()
            .filter(node -> node.id().equals(line.node()))
            .map(StatusView.Node::name)
            .findFirst()
            .orElse(line.node());
    DataLossWarning warning =
        DataLossWarning.of(
            status.groups().stream()
                .filter(each -> each.name().equals(group))
                .flatMap(each -> Stream.ofNullable(each.replication()))
                .flatMap(each -> each.replicas().stream())
                .toList(),
            named);
    if (warning == null) {
      return null;
    }
    world.err().println((warning.avoidable() ? "warning: " : "note: ") + warning.text());
    return warning.avoidable() && world.in().terminal().getAsBoolean()
        ? Consent.refusal("give up the writes that the new master lacks?", options, world)
        : null;
  }

  /** Progress is for people: it goes to standard error, and there is none with {@code -o json}. */
  private Response answerWithProgress() {
    Command command = line.command();
    if (!command.changesTheCluster() || options.noWait || options.format == Options.Format.JSON) {
      return answer();
    }
    boolean aboutOneNode = command == Command.RECOVER || command.meansThisNode();
    String interrupted = "The order may still be carried out; `koi status` shows whether it is.";
    try (var _ = new InterruptNotice(world, interrupted);
        OrderProgress progress =
            new OrderProgress(
                line.definition().name(), aboutOneNode ? line.node() : null, world.err())) {
      progress.start(this::quietStatus);
      return answer();
    }
  }

  private Response quietStatus() {
    String group = line.group();
    Request status =
        group == null ? Request.of(Command.STATUS) : Request.ofGroup(Command.STATUS, group, null);
    return quietAnswer(status.summarized());
  }

  private Response quietAnswer(Request request) {
    return quietAnswer(world, options, request);
  }

  static Response quietAnswer(World world, Options options, Request request) {
    PrintStream nowhere =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    return new RequestSender(world.into(nowhere), options).answer(request);
  }
}
