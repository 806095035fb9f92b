package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A server beside the real one, which takes no TCP connection and logs in English to a file of its
 * own.
 */
final class SideServer implements AutoCloseable {
  private static final String SETTINGS =
      """
      listen_addresses= huge_pages=off logging_collector=off log_destination=stderr
      log_min_messages=warning lc_messages=C
      """;

  private final Instance pg;
  private final Path directory;
  private final Process process;

  SideServer(Instance pg, Path directory, Path log, List<String> settings) {
    this.pg = pg;
    this.directory = directory;
    Command command =
        new Command(pg.call(), pg.postgres(), "-D", directory, "-c", "data_directory=" + directory);
    Stream.concat(Text.words(SETTINGS).stream(), settings.stream())
        .forEach(setting -> command.add("-c", setting));
    process = command.without("PGOPTIONS").startInto(log);
  }

  /** False if it ends first. */
  boolean awaitReady(long pauseMillis, Runnable meanwhile) {
    while (!Server.lockFileIn(directory).isReady()) {
      if (!process.isAlive()) {
        return false;
      }
      meanwhile.run();
      Time.sleep(pauseMillis);
    }
    return true;
  }

  boolean stopCleanly() {
    return stop("INT");
  }

  private boolean stop(String signal) {
    if (process.isAlive()) {
      Processes.signal(pg.call(), process.pid(), signal);
    }
    return Command.exitCode(process) == 0;
  }

  @Override
  public void close() {
    stop("QUIT");
  }
}
