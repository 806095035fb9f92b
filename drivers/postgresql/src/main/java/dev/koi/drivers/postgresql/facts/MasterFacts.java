package dev.koi.drivers.postgresql.facts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * What the master answers to master.sql.
 *
 * @param lsn how far it has flushed its WAL
 * @param slotLimit its max_slot_wal_keep_size
 * @param files the segments in its pg_wal
 */
public record MasterFacts(
    String systemId,
    TimelineHistory history,
    long lsn,
    Segments segments,
    String slotLimit,
    Set<String> files) {

  public static MasterFacts parse(String text) {
    String what = "the master's answer";
    List<String> lines = Text.lines(text);
    if (lines.size() != 3 || !lines.get(2).matches("[0-9a-f]*") || lines.get(2).length() % 2 != 0) {
      throw Failure.unparsable(what, text);
    }
    List<String> fields = Text.fields(what, lines.getFirst(), 5);
    String history = new String(HexFormat.of().parseHex(lines.get(2)), ISO_8859_1);
    return new MasterFacts(
        fields.get(0),
        new TimelineHistory(Text.number(what, fields.get(1)), history),
        Lsn.parse(fields.get(2)),
        new Segments(Text.number(what, fields.get(3))),
        fields.get(4),
        new TreeSet<>(Text.words(lines.get(1))));
  }

  /**
   * Whether it has kept all WAL from this position on. A segment that waits for the archive
   * outlasts later ones.
   */
  public boolean hasWal(long from) {
    Set<Long> starts = files.stream().map(segments::start).collect(Collectors.toSet());
    return LongStream.iterate(segments.floor(from), at -> at < lsn, at -> at + segments.size())
        .allMatch(starts::contains);
  }
}
