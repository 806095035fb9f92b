package dev.koi.node;

import dev.koi.config.text.Arguments;
import dev.koi.node.start.Koinode;
import dev.koi.wire.api.ExitCode;

/** The program {@code koinode}. */
public final class Main {

  private Main() {}

  public static void main(String[] arguments) {
    String undecodable = Arguments.problem(arguments);
    if (undecodable != null) {
      System.err.println("koinode: " + undecodable);
      System.exit(ExitCode.USAGE);
    }
    System.exit(Koinode.run(arguments));
  }
}
