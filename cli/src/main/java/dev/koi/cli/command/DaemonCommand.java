package dev.koi.cli.command;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.Response;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command that sends one request to a daemon and prints the answer. */
abstract class DaemonCommand implements Callable<Integer>, Documented {

  static final String GROUP = "A group's name.";
  static final String NODE = "A node's name or UUID.";

  private final Command command;
  private final Options options;
  private final World world;

  @Spec private @Nullable CommandSpec spec;

  DaemonCommand(Command command, Options options, World world) {
    this.command = command;
    this.options = options;
    this.world = world;
  }

  /** The group that the arguments name, null if none. */
  @Nullable String group() {
    return null;
  }

  /** The node that the arguments name, null if none. */
  @Nullable String node() {
    return null;
  }

  /**
   * The parameters of failovers and simulate, null if none.
   *
   * @throws IllegalArgumentException if the arguments make none; the message is for the user
   */
  @Nullable ExplainRequest explain() {
    return null;
  }

  /** What a person at a terminal has to confirm first, null if nothing. Scripts are not asked. */
  @Nullable String confirmation() {
    return null;
  }

  @Override
  public final Integer call() {
    if (spec == null) {
      throw new IllegalStateException("run without its specification");
    }
    String node = node();
    QuickLine line =
        new QuickLine(command, node == null ? List.of() : List.of(node), false, options);
    String complaint = line.complaint();
    if (complaint != null) {
      throw new ParameterException(spec.commandLine(), complaint);
    }
    try {
      options.explain = explain();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    options.group = group();
    Asking asking = new Asking(world, line);
    String question = world.in().terminal().getAsBoolean() ? confirmation() : null;
    Response refusal = question == null ? null : Consent.refusal(question, options, world);
    return refusal == null ? asking.run() : asking.print(refusal);
  }
}
