package dev.koi.cli;

import dev.koi.cli.command.Input;
import dev.koi.cli.command.World;
import java.util.List;

/**
 * Runs common commands against a daemon, so that the build can put their classes into the AOT
 * cache.
 */
public final class CacheTraining {

  private static final List<String> COMMANDS =
      List.of("status", "events", "group list", "config check");

  private CacheTraining() {}

  /**
   * The argument is the daemon's koi.conf. The exit codes of the commands do not matter to the
   * cache.
   */
  public static void main(String[] arguments) {
    World world =
        new World(
            System.out, System.err, System.getenv(), false, new Input(System.in, () -> false));
    for (String command : COMMANDS) {
      String[] words = ("-f FILE " + command).split(" ", -1);
      words[1] = arguments[0];
      Koi.run(words, world);
    }
    Koi.main(new String[] {"--version"});
  }
}
