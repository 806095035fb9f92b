package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A WAL record that creates a tablespace.
 *
 * @param lsn where the record begins
 * @param folder empty for a tablespace inside the data directory
 */
public record NewTablespace(long lsn, String folder) {
  private static final Pattern RECORD =
      Pattern.compile("rmgr: Tablespace .*? lsn: (\\S+), prev \\S+, desc: (.*)");
  private static final Pattern CREATE = Pattern.compile("CREATE \\d+ \"(.*)\"");

  /** From {@code pg_waldump --rmgr=Tablespace}, which reports the end of the WAL as an error. */
  public static List<NewTablespace> ofWalDump(String out, String errors) {
    if (errors.contains("error: ")
        && !Text.containsAny(
            errors, "error in WAL record", "could not find a valid record after")) {
      throw new Failure("Cannot read the archived WAL: " + Text.afterLast(errors, "error: "));
    }
    List<NewTablespace> found = new ArrayList<>();
    for (String line : Text.lines(out)) {
      Matcher record = RECORD.matcher(line);
      if (record.matches() && !record.group(2).startsWith("DROP ")) {
        Matcher create = CREATE.matcher(record.group(2));
        if (!create.matches()) {
          throw Failure.unparsable("a record of pg_waldump", line);
        }
        found.add(new NewTablespace(Lsn.parse(record.group(1)), create.group(1)));
      } else if (!record.matches() && line.startsWith("rmgr")) {
        throw Failure.unparsable("a record of pg_waldump", line);
      }
    }
    return found;
  }
}
