package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs pg_basebackup or pg_rewind, and reports how much it has copied. */
final class CopyTool {
  private static final Pattern PROGRESS = Pattern.compile(" *(\\d+/\\d+ kB) ");

  private CopyTool() {}

  /** Returns its last error if it fails. */
  static Optional<String> run(Instance pg, Command tool) {
    List<String> errors = new ArrayList<>(List.of("it gave no cause"));
    boolean ok =
        tool.add("--progress")
            .with("PGOPTIONS", Psql.writableOptions(pg))
            .relay(
                line -> {
                  Matcher progress = PROGRESS.matcher(line);
                  if (progress.lookingAt()) {
                    pg.out().progress("copied " + progress.group(1));
                  } else if (line.contains(": error: ")) {
                    errors.add(Text.after(line, ": error: "));
                    pg.out().line(errors.getLast());
                  } else {
                    pg.out().line(line);
                  }
                });
    return ok ? Optional.empty() : Optional.of(errors.getLast());
  }
}
