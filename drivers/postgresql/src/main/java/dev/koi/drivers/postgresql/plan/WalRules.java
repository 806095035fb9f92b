package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.Position;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.facts.TimelineHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which WAL files go to the archive, come from it, or must be read for a position. */
public final class WalRules {
  private static final int SHORT_BACKLOG_SEGMENTS = 4;
  private static final long NEGLIGIBLE_BACKLOG_BYTES = 1 << 20;

  private WalRules() {}

  /**
   * What a former master has not archived. A power cut can lose a .ready file, so a complete
   * segment counts without one.
   */
  public static List<String> unarchived(
      List<String> files, Set<String> markers, Position end, Segments segments) {
    return files.stream()
        .filter(file ->
            markers.contains(file + ".ready")
                || (!markers.contains(file + ".done")
                    && Segments.isSegment(file)
                    && Segments.timelineOf(file) == end.timeline()
                    && segments.end(file) <= end.lsn()))
        .toList();
  }

  /**
   * The received files that the last master may not have archived. The last segment of an earlier
   * timeline is incomplete.
   */
  public static List<String> toOffer(
      List<String> received, String lastArchived, TimelineHistory history, Segments segments) {
    // The last segment of another cluster's timeline says nothing about this one's.
    boolean ours =
        Segments.isSegment(lastArchived)
            && history.containsTimeline(Segments.timelineOf(lastArchived));
    return received.stream()
        .filter(file -> !ours || file.compareTo(lastArchived) > 0)
        .filter(file ->
            Segments.isHistory(file)
                ? history.containsTimeline(Segments.timelineOf(file))
                : Segments.isSegment(file)
                    && history.contains(
                        new Position(Segments.timelineOf(file), segments.end(file))))
        .toList();
  }

  /**
   * Whether the archive can do without this file. No recovery reads a partial segment, and the next
   * timeline begins with its records. Two nodes that were promoted from one position each have one
   * of that name, with other bytes after the records, and an archive refuses the second for ever.
   */
  public static boolean isOptional(String file) {
    return file.endsWith(".partial");
  }

  /** The optional file that the archiver tries next, if any. It takes history files first. */
  public static Optional<String> nextIfOptional(List<String> waiting) {
    return waiting.stream().anyMatch(Segments::isHistory)
        ? Optional.empty()
        : waiting.stream().findFirst().filter(WalRules::isOptional);
  }

  /**
   * A script that fails for each file outside this history. The archive may have a former master's
   * segments from beyond the end of its timeline.
   */
  public static String fetchFilter(TimelineHistory history, Segments segments) {
    List<String> lines = new ArrayList<>(List.of("case $1 in *.*) exit 1 ;;"));
    for (Position end : history.switches()) {
      lines.add(
          Segments.hex(end.timeline())
              + "*) [ \"$1\" \\< "
              + segments.name(end.timeline(), end.lsn())
              + " ] ;;");
    }
    lines.add("esac");
    return Text.ofLines(lines);
  }

  /**
   * Where the search for the end of a long backlog may begin, since the receiver has flushed all
   * before it.
   */
  public static Optional<Position> shortcut(
      Position replayed, long received, Set<String> files, Segments segments) {
    long start = segments.floor(received) - segments.size();
    if (start - replayed.lsn() < SHORT_BACKLOG_SEGMENTS * segments.size()) {
      return Optional.empty();
    }
    for (long lsn = segments.floor(replayed.lsn()); lsn <= start; lsn += segments.size()) {
      if (!files.contains(segments.name(replayed.timeline(), lsn))) {
        return Optional.empty();
      }
    }
    return Optional.of(new Position(replayed.timeline(), start));
  }

  /** Whether the WAL that is left to replay should weigh more than the user's order of nodes. */
  public static boolean delaysPromotion(Position replayed, Position end) {
    return end.lsn() - replayed.lsn() > NEGLIGIBLE_BACKLOG_BYTES;
  }

  /**
   * From where a server that does not answer must replay, which lets a standby with less data come
   * first. Empty if this one may have commits that waited for no standby.
   */
  public static Optional<Position> recoveryStart(long redo, Position end, boolean hasOwnCommits) {
    return hasOwnCommits ? Optional.empty() : Optional.of(new Position(end.timeline(), redo));
  }

  /** Whether replay takes so long that the master could give up a slot that stands still. */
  public static boolean isLongReplay(long bytes, Segments segments) {
    return bytes > SHORT_BACKLOG_SEGMENTS * segments.size();
  }

  /** Whether these segments go on where a node's own WAL ends. */
  public static boolean continues(List<String> received, Position end, Segments segments) {
    return received.contains(segments.name(end.timeline(), end.lsn()))
        || received.contains(segments.name(end.timeline(), end.lsn() + segments.size() - 1));
  }

  /**
   * Whether replay has reached the segment that pg_receivewal is still writing among these files.
   */
  public static boolean reachesReceiver(String replaying, List<String> files, Segments segments) {
    return files.stream()
        .filter(file -> file.endsWith(".partial"))
        .anyMatch(file -> segments.start(Text.before(file, ".")) == segments.start(replaying));
  }

  /** Replaces %p, %f and %% as the server does. */
  public static String expand(String command, String path) {
    return Pattern.compile("%[pf%]")
        .matcher(command)
        .replaceAll(found ->
            Matcher.quoteReplacement(
                switch (found.group()) {
                  case "%p" -> path;
                  case "%f" -> Text.afterLast(path, "/");
                  default -> "%";
                }));
  }
}
