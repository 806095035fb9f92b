package dev.koi.config.info;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes, searches and writes trees of {@link Entry}. */
public final class Entries {

  private static final Position NOWHERE = new Position("", 0, 0);
  private static final Position VALUE_NOWHERE = new Position("", 0, 1);
  private static final String INDENT = "    ";

  /** A longer value is continued on the next line. */
  private static final int MAX_PIECE = 1_000;

  private Entries() {}

  /** A key with a value that stands in no file. */
  public static Entry value(String key, String value) {
    return make(key, value, false, List.of());
  }

  /** A section that stands in no file; its name may be empty. */
  public static Entry section(String key, String name, List<Entry> children) {
    return make(key, name, true, children);
  }

  private static Entry make(String key, String value, boolean section, List<Entry> children) {
    Extent extent = new Extent(new Extent.Piece(NOWHERE, 0), List.of(), null, NOWHERE);
    return new Entry(key, value, section, children, NOWHERE, VALUE_NOWHERE, extent);
  }

  /** The entry as a section with these children, at the same place. */
  public static Entry with(Entry entry, List<Entry> children) {
    return new Entry(
        entry.key(), entry.value(), true, children, entry.at(), entry.valueAt(), entry.extent());
  }

  /** The entry with another value, at the same place. */
  public static Entry with(Entry entry, String value) {
    return new Entry(
        entry.key(),
        value,
        entry.section(),
        entry.children(),
        entry.at(),
        entry.valueAt(),
        entry.extent());
  }

  /** The entry as if it stood at this place. */
  public static Entry at(Entry entry, Position at) {
    return new Entry(
        entry.key(), entry.value(), entry.section(), entry.children(), at, at, entry.extent());
  }

  /** Its value, or a section's name. */
  public static String text(Entry entry) {
    return Objects.requireNonNullElse(entry.value(), "");
  }

  public static List<Entry> all(List<Entry> entries, String key) {
    return entries.stream().filter(entry -> entry.key().equals(key)).toList();
  }

  /** The value of the last entry with this key; null if there is none. */
  public static @Nullable String find(List<Entry> entries, String key) {
    List<Entry> found = all(entries, key);
    return found.isEmpty() ? null : text(found.getLast());
  }

  /** The children of all sections with this key, whatever their names. */
  public static List<Entry> inside(List<Entry> entries, String key) {
    return all(entries, key).stream().flatMap(entry -> entry.children().stream()).toList();
  }

  /** The text that reads back as these entries, one on each line. */
  public static String write(List<Entry> entries) {
    StringBuilder out = new StringBuilder();
    write(entries, "", out);
    return out.toString();
  }

  private static void write(List<Entry> entries, String indent, StringBuilder out) {
    for (Entry entry : entries) {
      out.append(indent).append(InfoText.word(entry.key()));
      if (!entry.section() || !text(entry).isEmpty()) {
        out.append(' ').append(String.join(" \\\n" + indent + INDENT, words(text(entry))));
      }
      if (entry.section()) {
        out.append(" {\n");
        write(entry.children(), indent + INDENT, out);
        out.append(indent).append('}');
      }
      out.append('\n');
    }
  }

  /** One quoted string for each line of the value. */
  private static List<String> words(String value) {
    List<String> pieces = new ArrayList<>();
    int from = 0;
    for (int at = 0; at < value.length(); at++) {
      char c = value.charAt(at);
      boolean full = at - from >= MAX_PIECE && !Character.isHighSurrogate(c);
      if (c == '\n' || full || at == value.length() - 1) {
        pieces.add(value.substring(from, at + 1));
        from = at + 1;
      }
    }
    if (pieces.size() <= 1 && InfoText.word(value).equals(value)) {
      return List.of(value);
    }
    return (pieces.isEmpty() ? List.of("") : pieces)
        .stream()
            .map(piece -> InfoText.quote(piece).replace("\r", "\\r").replace("\t", "\\t"))
            .toList();
  }
}
