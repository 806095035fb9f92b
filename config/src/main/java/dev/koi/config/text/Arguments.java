package dev.koi.config.text;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Command-line arguments, which the JVM decodes by the locale and silently damages where it cannot.
 */
public final class Arguments {

  private static final char REPLACEMENT = 0xFFFD;

  private Arguments() {}

  /** The charset of arguments and file names in this process. */
  public static Charset charset() {
    return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
  }

  /** Why the arguments of this process cannot be used; null if they were decoded without loss. */
  public static @Nullable String problem(String[] arguments) {
    boolean suspect = false;
    for (String argument : arguments) {
      suspect |= argument.indexOf(REPLACEMENT) >= 0;
    }
    if (!suspect) {
      return null;
    }
    try {
      return problem(
          Files.readAllBytes(Path.of("/proc/self/cmdline")), arguments.length, charset());
    } catch (IOException e) {
      return "an argument is not valid "
          + charset()
          + " (cannot tell which: "
          + e.getMessage()
          + ")";
    }
  }

  /**
   * Checks the original bytes, because U+FFFD may also have been typed. The argument is not
   * repeated: it may be a password.
   *
   * @param commandLine words that each end with a zero byte, of which the last {@code count} are
   *     checked
   */
  static @Nullable String problem(byte[] commandLine, int count, Charset charset) {
    List<String> words =
        List.of(new String(commandLine, StandardCharsets.ISO_8859_1).split("\0", -1));
    int first = words.size() - 1 - count;
    for (int i = Math.max(0, first); i < words.size() - 1; i++) {
      if (Encodings.decode(words.get(i).getBytes(StandardCharsets.ISO_8859_1), charset) == null) {
        String advice =
            charset.equals(StandardCharsets.UTF_8)
                ? "convert it with iconv, or set LC_ALL to an installed locale of its encoding"
                : "set LC_ALL to an installed UTF-8 locale";
        return "argument %d is not valid %s: %s ('locale -a' lists them)"
            .formatted(i - first + 1, charset.name(), advice);
      }
    }
    return null;
  }

  /** An argument that is text to be stored, not a file name; see {@link #text(String, Charset)}. */
  public static String text(String argument) {
    return text(argument, charset());
  }

  /**
   * In a single-byte locale such as Latin-1, bytes that form valid UTF-8 are UTF-8: they come from
   * a script, a UTF-8 terminal or {@code koi kv get}, and real text in such a charset practically
   * never forms it.
   */
  static String text(String argument, Charset locale) {
    if (locale.equals(StandardCharsets.UTF_8)
        || locale.newEncoder().maxBytesPerChar() > 1
        || !locale.newEncoder().canEncode(argument)) {
      return argument;
    }
    String utf8 = Encodings.decode(argument.getBytes(locale), StandardCharsets.UTF_8);
    return utf8 == null ? argument : utf8;
  }
}
