package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.List;
import java.util.Optional;

/** A timeline, and the end of a complete WAL record on it. */
public record Position(long timeline, long lsn) {

  public static Position parse(String text) {
    List<String> fields = Text.fields("a position", text, 2);
    return new Position(
        Text.number("a timeline", fields.get(0)), Text.number("a WAL offset", fields.get(1)));
  }

  /** Where the recovery of a backup begins. The label of a rewind names no timeline. */
  public static Position ofBackupLabel(String label, long otherwise) {
    String start = Text.before(Text.after(label, "START WAL LOCATION: "), " ");
    String timeline = Text.before(Text.after(label, "\nSTART TIMELINE: "), "\n");
    if (start.isEmpty()) {
      throw Failure.unparsable("backup_label", label);
    }
    return new Position(
        timeline.isEmpty() ? otherwise : Text.number("backup_label", timeline), Lsn.parse(start));
  }

  /**
   * The end of the last record that {@code pg_waldump --stats} has read. It reports the end of the
   * WAL as an error.
   */
  public static Optional<Position> ofWalDump(long timeline, String out, String errors) {
    if (!Text.containsAny(errors, "could not open", "could not read")) {
      String range = Text.after(out, "WAL statistics between ");
      if (!range.isEmpty()) {
        return Optional.of(
            new Position(timeline, Lsn.parse(Text.before(Text.after(range, " and "), ":"))));
      }
      // A segment that is still all zeros has no size in its header.
      if (Text.containsAny(errors, "could not find a valid record after", "WAL segment size")) {
        return Optional.empty();
      }
    }
    throw new Failure(
        Text.afterLast(
            errors.isEmpty() ? "pg_waldump printed \"" + out + "\"" : errors, "pg_waldump: "));
  }

  /** As the script {@code position} prints it. */
  public String text() {
    return timeline + " " + lsn;
  }
}
