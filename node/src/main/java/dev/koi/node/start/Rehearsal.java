package dev.koi.node.start;

import dev.koi.node.port.Journal;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/**
 * Runs two throwaway nodes on loopback until one is master. A successor has only the rest of a
 * lease to get its first renewal answered, and a JVM that must load and link that code first needs
 * longer.
 */
final class Rehearsal {

  private static final List<String> NAMES = List.of("a", "b");

  private Rehearsal() {}

  /** A failure is only logged: the takeover may be in time all the same. */
  static void run(Logging.Open log, Journal journal) {
    try {
      Path folder = Files.createTempDirectory("koi-warm-up");
      try {
        run(nodes(folder), log);
      } finally {
        Training.remove(folder);
      }
    } catch (IOException | CompletionException | IllegalStateException e) {
      journal.say(
          Journal.Level.WARN,
          "The warm-up failed, so the takeover will be slower: " + e.getMessage());
    }
  }

  private static void run(List<Trainee> nodes, Logging.Open log) throws IOException {
    try {
      nodes.forEach(node -> node.begin(log));
      String _ = nodes.getFirst().ask(Request.about(Command.PROMOTE, NAMES.getFirst()));
    } finally {
      nodes.forEach(Trainee::stop);
      nodes.forEach(Trainee::awaitEnd);
    }
  }

  private static List<Trainee> nodes(Path folder) throws IOException {
    Path services = Files.createDirectory(folder.resolve("services"));
    Files.createSymbolicLink(services.resolve("nothing"), Path.of("/bin/true"));
    List<Integer> ports = Training.freePorts(NAMES.size());
    UUID password = UUID.randomUUID();
    List<Trainee> nodes = new ArrayList<>();
    for (int i = 0; i < NAMES.size(); i++) {
      Path home = Files.createDirectory(folder.resolve(NAMES.get(i)));
      Files.writeString(
          home.resolve("koi.conf"),
          """
          node { name %s
                 port %d
                 runner true
                 guard off
                 state_dir "%s/state"
                 run_dir "%s/run" }
          cluster { password %s
                    transport "127.0.0.1:%d, 127.0.0.1:%d"
                    electors "a, b" }
          service { folder "%s"
                    workingdir / }
          time { profile fast }
          """
              .formatted(
                  NAMES.get(i),
                  ports.get(i),
                  home,
                  home,
                  password,
                  ports.get(0),
                  ports.get(1),
                  services));
      nodes.add(new Trainee(home, (_, _) -> {}));
    }
    return nodes;
  }
}
