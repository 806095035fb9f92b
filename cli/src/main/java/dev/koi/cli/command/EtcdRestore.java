package dev.koi.cli.command;

import dev.koi.cli.request.Steps;
import dev.koi.config.EtcdConfig;
import dev.koi.config.recovery.StoreFolder;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.StatusView;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The steps of {@code koi restore} that concern etcd. koinode does the writing. */
final class EtcdRestore {

  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(100);

  /** Causes that waiting does not end. */
  private static final Set<String> LASTING =
      Set.of("occupied", "foreign", "quota", "authentication", "permission", "tls");

  private EtcdRestore() {}

  /** Whether a running cluster with this status uses the store that the file names. */
  static boolean isSameStore(StatusView.@Nullable Store running, @Nullable EtcdConfig configured) {
    if (running == null || !running.isEtcd()) {
      return configured == null;
    }
    return configured != null
        && configured.prefix().equals(running.prefix())
        && configured.endpoints().stream()
            .anyMatch(uri -> running.endpoints().contains(uri.toString()));
  }

  /** Waits until the running daemon has written the backup, which removes its file. */
  static void await(StoreFolder folder, Steps steps) throws Steps.Failed {
    steps.progress("writing the backup to etcd");
    long begun = System.nanoTime();
    while (Files.exists(folder.etcdSeed())) {
      StatusView status = steps.ask(Request.of(Command.STATUS)).status();
      String trouble = status == null || status.store() == null ? null : status.store().trouble();
      if ((trouble != null && LASTING.contains(trouble))
          || System.nanoTime() - begun > PATIENCE.toNanos()) {
        throw new Steps.Failed(
            Refusal.FAILED,
            "the backup is not in etcd yet. koinode keeps trying; `koi rejoin` withdraws the"
                + " restore."
                + (status == null ? "" : problems(status)));
      }
      Steps.pause(POLL);
    }
  }

  private static String problems(StatusView status) {
    return status.problems().stream()
        .filter(problem -> problem.code().startsWith("ETCD_"))
        .map(problem ->
            "\n" + problem.text() + (problem.next() == null ? "" : "\nnext: " + problem.next()))
        .distinct()
        .collect(Collectors.joining());
  }
}
