package dev.koi.cli.support;

import dev.koi.config.doctor.ServiceConfText;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Removes known secret values, and whatever looks like a token or a URL's secret part, from text.
 */
public final class Redactor {

  /** Shorter values are removed only as whole words: they occur inside of anything. */
  private static final int MIN_SUBSTRING = 6;

  private static final Pattern BY_SHAPE =
      Pattern.compile("koi_[\\w.-]+_[0-9a-f]{32,}|(?<=Bearer )\\S+|(?<=://)[^/\\s@]+(?=@)");

  private final Set<String> secrets = new TreeSet<>();

  /** Each line of it counts by itself, as the log would have it. */
  public void add(@Nullable String secret) {
    if (secret != null) {
      secret.lines().map(String::strip).filter(line -> !line.isEmpty()).forEach(secrets::add);
    }
  }

  /** All places are marked before any is replaced, so that secrets may overlap. */
  public String text(String text) {
    BitSet hidden = new BitSet();
    BY_SHAPE.matcher(text).results().forEach(match -> hidden.set(match.start(), match.end()));
    for (String secret : secrets) {
      for (int at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + 1)) {
        int end = at + secret.length();
        if (secret.length() >= MIN_SUBSTRING || !(isInWord(text, at - 1) || isInWord(text, end))) {
          hidden.set(at, end);
        }
      }
    }
    StringBuilder out = new StringBuilder();
    int from = 0;
    for (int at = hidden.nextSetBit(0); at >= 0; at = hidden.nextSetBit(from)) {
      out.append(text, from, at).append(ServiceConfText.HIDDEN);
      from = hidden.nextClearBit(at);
    }
    return out.append(text, from, text.length()).toString();
  }

  /** Works on the strings of parsed JSON, where no escape disguises a secret. */
  Map<String, Object> object(Map<?, ?> object) {
    Map<String, Object> clean = new LinkedHashMap<>();
    object.forEach(
        (key, value) -> clean.put(String.valueOf(key), value == null ? null : value(value)));
    return clean;
  }

  private Object value(Object value) {
    if (value instanceof Map<?, ?> object) {
      return object(object);
    }
    if (value instanceof List<?> list) {
      return list.stream().map(item -> item == null ? null : value(item)).toList();
    }
    return value instanceof String string ? text(string) : value;
  }

  private static boolean isInWord(String text, int index) {
    return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index));
  }
}
