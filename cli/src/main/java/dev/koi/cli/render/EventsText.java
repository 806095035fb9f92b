package dev.koi.cli.render;

import dev.koi.wire.api.EventView;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * {@code koi events}: a line each, with the time as in the log. A day has its own line unless all is of
 * today. On a terminal long lines are folded, for their ends say why.
 */
public final class EventsText {

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);
  private static final int TIME_WIDTH = 14; // with a mark, or two blanks
  private static final int WIDEST_NAME = 20;

  /** From here on it is no longer sure what came first. */
  private static final long DOUBTFUL_MILLIS = 10;

  private final Look look;
  private final ZoneId zone;
  private @Nullable LocalDate day;
  private int names;

  /** The times are those of this zone. */
  public EventsText(Look look, ZoneId zone) {
    this.look = look;
    this.zone = zone;
  }

  /** These, behind those that were printed before. */
  public String lines(List<EventView> events) {
    StringBuilder out = new StringBuilder();
    if (names == 0 && !events.isEmpty()) {
      day = LocalDate.ofInstant(look.now(), zone);
      widen(events);
      out.append(Ink.HEADER.paint("TIME", look)).repeat(' ', TIME_WIDTH - 4);
      out.append(Ink.HEADER.paint("NODE", look)).repeat(' ', names - 2);
      out.append(Ink.HEADER.paint("WHAT", look)).append('\n');
    }
    widen(events);
    events.forEach(event -> append(out, event));
    return out.toString();
  }

  private void widen(List<EventView> events) {
    names = Math.max(names, "NODE".length());
    for (EventView event : events) {
      names = Math.max(names, Math.min(WIDEST_NAME, event.node().length()));
    }
  }

  private void append(StringBuilder out, EventView event) {
    ZonedDateTime time = event.time().atZone(zone);
    if (!time.toLocalDate().equals(day)) {
      day = time.toLocalDate();
      out.append(day).append('\n');
    }
    String name = Words.cutInside(Words.oneLine(event.node()), names);
    int indent = TIME_WIDTH + names + 2;
    String why = Words.oneLine(event.why());
    String what = look.wide() ? why : Words.foldBehind(indent, why, look.width());
    out.append(TIME.format(time)).append(event.plusMinusMillis() < DOUBTFUL_MILLIS ? "  " : "~ ");
    out.append(name).repeat(' ', names + 2 - name.length()).append(ink(event).paint(what, look)).append('\n');
  }

  /** A kind that this version does not know is plain. */
  private static Ink ink(EventView event) {
    return switch (event.what()) {
      case "promoted", "resumed" -> Ink.GOOD;
      case "leader-lost", "daemon-gone", "silent", "lapsed", "no-master", "suspended" -> Ink.BAD;
      case "script-failed", "failed", "cut", "unconfirmed", "disk", "store" -> Ink.BAD;
      default -> Ink.PLAIN;
    };
  }
}
