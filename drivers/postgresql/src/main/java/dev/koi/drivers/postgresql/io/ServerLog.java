package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.postgresql.facts.Messages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The server's log, from which messages take their causes. */
public record ServerLog(Instance pg) {

  /** Where the server's own output goes. */
  Path output() {
    return Path.of(pg.call().get("SERVER_OUTPUT", pg.state("server.log").toString()));
  }

  /** The file with its latest messages. PGDG and RHEL turn the logging collector on. */
  public Path file() {
    Path collected = pg.data(Text.after(Disk.firstLine(pg.data("current_logfiles")), " "));
    return Files.isRegularFile(collected) && Disk.modified(collected) >= Disk.modified(output())
        ? collected
        : output();
  }

  void add(String text) {
    if (!text.startsWith("KOI_")) {
      Disk.append(output(), "koi: " + text + "\n");
    }
  }

  /** koi shows only the last line, so that one has the server's last error. */
  public Failure failure(String message) {
    List<String> log = Disk.tail(file(), 30);
    printLastErrors(log);
    String cause = Messages.lastError(log);
    return new Failure(
        message
            + (cause.isEmpty() ? "" : " Its last error: " + cause + ".")
            + " See "
            + file()
            + ".");
  }

  private void printLastErrors(List<String> log) {
    Messages.fatalLines(log).reversed().stream()
        .limit(4)
        .toList()
        .reversed()
        .forEach(pg.out()::line);
  }

  /** Where the output of the next start will begin. */
  long outputBytes() {
    return output().toFile().length();
  }

  /**
   * Names the first error of the start that began at this byte of the output, and keeps its log.
   */
  Failure failedStart(long begin) {
    ProgramLog log = FailureLogs.read(output(), begin, Messages.newStartLog());
    Path file = file();
    if (!file.equals(output())) {
      Messages.sinceStart(Disk.tail(file, Integer.MAX_VALUE)).forEach(log::add);
    }
    printLastErrors(Text.lines(log.text()));
    return new Failure("PostgreSQL did not start: " + pg.failureLogs().keep("postgres", log));
  }

  /** The answer to a query that must succeed. */
  public String require(Command.Result result, String message) {
    if (!result.ok()) {
      Text.lines(result.errors()).forEach(pg.out()::line);
      throw failure(message);
    }
    return result.out();
  }

  public String require(Command.Result result) {
    return require(result, "PostgreSQL does not answer.");
  }

  /** The cause, if the server that koi started last has ended by itself. */
  public Optional<String> crash() {
    return Disk.hasContent(pg.file(Marker.PID))
        ? Messages.crash(Disk.tail(file(), 100))
        : Optional.empty();
  }
}
