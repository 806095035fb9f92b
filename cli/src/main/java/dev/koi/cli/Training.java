package dev.koi.cli;

import dev.koi.cli.definition.Input;
import dev.koi.cli.definition.World;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.definition.DefinitionDiff;
import dev.koi.services.definition.DefinitionParser;
import java.io.IOException;

/** Runs a query and an order in one JVM, from which {@code bin/build} makes the CLI's AOT cache. */
public final class Training {

  private static final String DEFINITION =
      """
      service postgresql {
        template postgresql
        settings { work_mem 8MB }
      }
      service vip {
        template vip
        address 192.0.2.10/24
      }
      """;

  private Training() {}

  /** The argument is the koi.conf of a node of {@code koinode --train}, whose master is node a. */
  public static void main(String[] arguments) throws IOException {
    prepareChange();
    Input input = new Input(System.in, () -> false);
    World world = new World(System.out, System.err, System.getenv(), false, input);
    Koi.run(new String[] {"-f", arguments[0], "promote", "a"}, world);
    Koi.main(new String[] {"-f", arguments[0], "status"});
  }

  /** What {@code koi apply} does before it asks the leader, whose own cache must stay small. */
  private static void prepareChange() throws IOException {
    Definition definition = DefinitionParser.parse("", DEFINITION).definition();
    DefinitionCipher cipher = new DefinitionCipher(new byte[32]);
    DefinitionDiff.between(Definition.EMPTY, cipher.hide(cipher.open(cipher.seal(definition))));
  }
}
