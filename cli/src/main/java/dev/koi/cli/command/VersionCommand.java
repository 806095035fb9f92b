package dev.koi.cli.command;

import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.request.Reply;
import dev.koi.wire.api.Program;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** {@code koi version}. */
@CommandLine.Command
final class VersionCommand implements Callable<Integer>, Documented {

  private final Options options;
  private final World world;

  VersionCommand(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  @Override
  public Integer call() {
    return new Reply("koi version", options, world).done("koi " + Program.VERSION);
  }

  @Override
  public Page page() {
    return new Page(Purpose.OTHER, "Prints the version.", "koi version");
  }
}
