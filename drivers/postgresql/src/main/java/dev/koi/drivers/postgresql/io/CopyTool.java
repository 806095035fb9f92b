package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.postgresql.facts.Messages;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs pg_basebackup or pg_rewind, and reports how much it has copied. */
final class CopyTool {
  private static final Pattern PROGRESS = Pattern.compile(" *(\\d+/\\d+ kB) ");

  private CopyTool() {}

  /** Returns its first error if it fails. */
  static Optional<String> run(Instance pg, String name, Command tool) {
    ProgramLog log = Messages.newLog();
    boolean ok =
        tool.add("--progress")
            .with("PGOPTIONS", Psql.writableOptions(pg))
            .relay(line -> {
              Matcher progress = PROGRESS.matcher(line);
              if (progress.lookingAt()) {
                pg.out().progress("copied " + progress.group(1));
              } else {
                log.add(line);
                pg.out().line(line);
              }
            });
    return ok ? Optional.empty() : Optional.of(pg.failureLogs().keep(name, log));
  }
}
