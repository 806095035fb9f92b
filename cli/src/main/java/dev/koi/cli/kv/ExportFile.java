package dev.koi.cli.kv;

import dev.koi.config.text.BoundedLines;
import dev.koi.config.text.Encodings;
import dev.koi.config.text.LookAlikes;
import dev.koi.core.store.Key;
import dev.koi.core.store.Weight;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.KvPair;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.MalformedRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks what {@code koi kv export} wrote. Only keys and values are kept, and no more of
 * them than a store can hold, so memory does not depend on the size of the file.
 */
final class ExportFile {

  /** The longest key and value take 198 KiB when every character is escaped. */
  static final int MAX_LINE_CHARS = 1 << 20;

  /** A full store takes 96 MiB when every character is escaped. */
  static final long MAX_CHARS = 128L << 20;

  private final String name;
  private final NavigableMap<String, String> values = new TreeMap<>();
  private int reserved;
  private int lineNumber;
  private long weight;

  private ExportFile(String name) {
    this.name = name;
  }

  /**
   * Reads a stream to its end.
   *
   * @param name what to call it in messages
   * @throws IllegalArgumentException if it is not an export
   * @throws IOException if it cannot be read or decoded, or holds more than a store can
   */
  static ExportFile read(InputStream stream, String name) throws IOException {
    ExportFile file = new ExportFile(name);
    file.readLines(stream);
    file.checkFolders();
    return file;
  }

  SortedMap<String, String> values() {
    return values;
  }

  /** How many keys were left out because they lie below {@code koi/}. */
  int reserved() {
    return reserved;
  }

  private void readLines(InputStream stream) throws IOException {
    PushbackInputStream in = new PushbackInputStream(stream, Encodings.START_BYTES);
    byte[] start = new byte[Encodings.START_BYTES];
    int count = in.readNBytes(start, 0, start.length);
    in.unread(start, 0, count);
    if (count == 0) {
      return;
    }
    BoundedLines lines =
        new BoundedLines(in, Encodings.ofStart(Arrays.copyOf(start, count)), MAX_LINE_CHARS);
    long chars = 0;
    for (String line = next(lines); line != null; line = next(lines)) {
      chars += line.length() + 1;
      if (chars > MAX_CHARS) {
        throw malformed(
            "the input is longer than " + MAX_CHARS + " characters, which is the limit");
      }
      // On any line, because files that each begin with a byte order mark may have been
      // concatenated.
      String json = Encodings.withoutBom(line).strip();
      if (!json.isEmpty()) {
        add(pair(json));
      }
    }
  }

  private @Nullable String next(BoundedLines lines) throws IOException {
    lineNumber++;
    try {
      return lines.next();
    } catch (BoundedLines.TooLong e) {
      throw malformed(e.getMessage() + ": an export has one key per line");
    } catch (BoundedLines.BadEncoding e) {
      throw new IOException(
          atLine(e.getMessage() + ": convert the file, as with 'iconv -f WINDOWS-1252 -t UTF-8'"),
          e);
    }
  }

  private void add(KvPair pair) throws IOException {
    if (new Key(pair.key()).isOurs()) {
      reserved++;
      return;
    }
    if (values.put(pair.key(), pair.value()) != null) {
      throw malformed(pair.key() + " stands here a second time");
    }
    weight += Weight.of(pair.key(), pair.value());
    if (weight > Weight.MOST) {
      throw new IOException(
          atLine(
              "the store is full at this key, even if it is empty now: keys and values may take "
                  + (Weight.MOST >> 20)
                  + " MiB, where each key counts 256 bytes more"));
    }
  }

  private KvPair pair(String json) {
    KvPair pair;
    try {
      pair = ApiJson.pair(json);
    } catch (MalformedRequest e) {
      throw malformed(cause(json, String.valueOf(e.getMessage())));
    }
    try {
      KvRequest checked = KvRequest.set(pair.key(), pair.value());
      return new KvPair(String.valueOf(checked.key()), String.valueOf(checked.value()));
    } catch (IllegalArgumentException e) {
      throw malformed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Why a line is not a key and a value, where that can be said better than the JSON parser does.
   */
  private static String cause(String json, String parserMessage) {
    if (json.startsWith("[")) {
      return "a JSON array, but an export has one object per line: convert it with jq -c '.[]'";
    }
    if (json.equals("{")) {
      return "an object on several lines, but an export has one per line: convert it with jq -c .";
    }
    if (json.contains("}\r{")) {
      return "lines end with a carriage return alone: convert the file with tr '\\r' '\\n'";
    }
    if (!json.startsWith("{") && LookAlikes.find(json.substring(0, 1)) == null) {
      return "a JSON object expected, such as {\"key\":\"a\",\"value\":\"1\"}";
    }
    String lookAlike = LookAlikes.find(outsideStrings(json));
    return lookAlike == null ? parserMessage : lookAlike;
  }

  private static String outsideStrings(String json) {
    StringBuilder outside = new StringBuilder();
    boolean inString = false;
    boolean escaped = false;
    for (int i = 0; i < json.length(); i++) {
      char c = json.charAt(i);
      if (c == '"' && !escaped) {
        inString = !inString;
      } else if (!inString) {
        outside.append(c);
      }
      escaped = inString && !escaped && c == '\\';
    }
    return outside.toString();
  }

  /** An import is written in parts, so the store would notice this too late. */
  private void checkFolders() {
    for (String key : values.keySet()) {
      String folder = key + "/";
      String next = values.ceilingKey(folder);
      if (next != null && next.startsWith(folder)) {
        throw new IllegalArgumentException(
            name + ": " + key + " would be a key and a folder; nothing is changed");
      }
    }
  }

  private IllegalArgumentException malformed(String what) {
    return new IllegalArgumentException(atLine(what));
  }

  private String atLine(String what) {
    return name + ", line " + lineNumber + ": " + what + "; nothing is changed";
  }
}
