package dev.koi.cli;

import dev.koi.cli.definition.Input;
import dev.koi.cli.definition.World;

/** Runs a query and an order in one JVM, from which {@code bin/build} makes the CLI's AOT cache. */
public final class Training {

  private Training() {}

  /** The argument is the koi.conf of a node of {@code koinode --train}, whose master is node a. */
  public static void main(String[] arguments) {
    Input input = new Input(System.in, () -> false);
    World world = new World(System.out, System.err, System.getenv(), false, input);
    Koi.run(new String[] {"-f", arguments[0], "promote", "a"}, world);
    Koi.main(new String[] {"-f", arguments[0], "status"});
  }
}
