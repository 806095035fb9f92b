package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.BackupsView;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** What {@code koi replica backups} prints. Labels and times are to be copied, so none is cut. */
public final class BackupsText {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ssx", Locale.ROOT);

  private BackupsText() {}

  public static String of(BackupsView view, Look look, ZoneId zone) {
    StringBuilder out =
        new StringBuilder(
            "The backups of %s, as %s sees them:\n".formatted(view.group(), view.node()));
    for (BackupsView.Repository repository : view.repositories()) {
      out.append("\n");
      String name = Words.oneLine(repository.name());
      String problem = repository.problem();
      if (problem != null) {
        out.append("%s fails on %s: %s\n".formatted(name, view.node(), Words.oneLine(problem)));
      } else if (repository.backups().isEmpty()) {
        out.append(name + " has no backup. `koi replica backup` takes one.\n");
      } else if (repository.periods().isEmpty()) {
        out.append(name + " cannot restore any time: its archive lacks what the backups need.\n");
      }
      for (BackupsView.Period period : repository.periods()) {
        String version = period.earlierVersion();
        String limit = version == null ? "" : " (version " + version + ", by `koi replica copy`)";
        out.append(
            "%s can restore from %s to %s%s\n"
                .formatted(name, time(period.from(), zone), time(period.to(), zone), limit));
      }
      Table table = new Table(List.of("BACKUP", "TYPE", "ENDED", "SIZE", "POSITION"));
      for (BackupsView.Backup backup : repository.backups()) {
        table.row(
            List.of(
                Cell.of(backup.label()),
                Cell.of(backup.type()),
                Cell.of(time(backup.ended(), zone)),
                Cell.of(size(backup.bytes())),
                Cell.of(backup.position())));
      }
      if (!table.isEmpty()) {
        table.appendTo(out, look.unlimited());
      }
      if (repository.omitted() > 0) {
        out.append("Not shown: " + Words.count(repository.omitted(), "older backup") + ".\n");
      }
    }
    return out.toString();
  }

  private static String time(Instant time, ZoneId zone) {
    return TIME.format(time.atZone(zone));
  }

  private static String size(long bytes) {
    return bytes < 10L << 30 ? (bytes >> 20) + " MB" : (bytes >> 30) + " GB";
  }
}
