package dev.koi.services;

import dev.koi.config.info.InfoText;
import java.util.List;
import java.util.Map;

/**
 * Writes a service.conf. Every value is quoted so that {@link ServiceConf} reads it back unchanged.
 */
public final class ServiceConfWriter {

  private final StringBuilder text = new StringBuilder();

  /** Adds a comment, of one line or several. */
  public ServiceConfWriter comment(String comment) {
    comment.lines().forEach(line -> text.append("; ").append(line.replace('\0', ' ')).append('\n'));
    return this;
  }

  /** Adds a key and its value. */
  public ServiceConfWriter set(String key, String value) {
    return line("", key, value);
  }

  /** Adds the {@code command} of type run. */
  public ServiceConfWriter command(List<String> words) {
    return set("command", CommandWords.join(words));
  }

  /**
   * Adds {@code environment} or {@code params}, in the order of the map; nothing if it is empty.
   */
  public ServiceConfWriter section(String key, Map<String, String> values) {
    if (!values.isEmpty()) {
      text.append(InfoText.word(key)).append(" {\n");
      values.forEach((name, value) -> line("    ", name, value));
      text.append("}\n");
    }
    return this;
  }

  /** The file so far. */
  public String text() {
    return text.toString();
  }

  private ServiceConfWriter line(String indent, String key, String value) {
    text.append(indent)
        .append(InfoText.word(key))
        .append(' ')
        .append(InfoText.word(value))
        .append('\n');
    return this;
  }
}
