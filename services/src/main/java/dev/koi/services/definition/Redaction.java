package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.service.ConnectionString;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.services.SecretFiles;
import dev.koi.services.ServiceFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Removes secrets from a text for people.
 *
 * @param values the longest first, so that one that contains another is removed whole
 */
public record Redaction(List<String> values) implements UnaryOperator<String> {

  public static final Redaction NONE = new Redaction(List.of());

  private static final String HIDDEN = "(secret)";

  /** Marks where a line was cut, which may be inside a secret. */
  private static final String CUT = "…";

  /** Shorter values would be found in ordinary words. */
  private static final int MIN_LENGTH = 4;

  /** A longer value is also looked for in pieces, because the log breaks long lines. */
  private static final int MAX_WHOLE = 1024;

  private static final int PIECE = 32;

  public Redaction {
    values =
        values.stream()
            .map(String::strip)
            .flatMap(Redaction::withPieces)
            .filter(value -> value.length() >= MIN_LENGTH)
            .distinct()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
  }

  private static Stream<String> withPieces(String value) {
    int count = value.length() > MAX_WHOLE ? value.length() / PIECE : 0;
    return Stream.concat(
        Stream.of(value),
        IntStream.range(0, count).mapToObj(at -> value.substring(at * PIECE, (at + 1) * PIECE)));
  }

  /** Of a service's secret variables, settings and parameters. */
  public static Redaction of(ServiceOptions options) {
    List<Entry> keys = new ArrayList<>();
    options.environment().forEach((name, value) -> keys.add(Entries.value(name, value)));
    options.settings().forEach((name, value) -> keys.add(Entries.value(name, value)));
    if (options.type() instanceof ServiceType.Ocf agent) {
      agent.params().forEach((name, value) -> keys.add(Entries.value(name, value)));
    }
    DatabaseLogin login = options.dependencies().login();
    if (login != null) {
      keys.add(Entries.value("password", login.password()));
      keys.add(Entries.value("password", ConnectionString.encoded(login.password())));
    }
    return ofEntries(Secrets.inService(keys));
  }

  /** Of the secret files in a service's folder that this user may read. It blocks. */
  public static Redaction ofFilesIn(Path service) throws IOException {
    List<String> parts = new ArrayList<>();
    for (Path file : SecretFiles.in(service)) {
      if (Files.isRegularFile(file) && Files.isReadable(file)) {
        try (InputStream in = Files.newInputStream(file)) {
          String text = new String(in.readNBytes(ServiceFile.MAX_BYTES), StandardCharsets.UTF_8);
          Secrets.partsOfFile(text).forEach(parts::add);
        }
      }
    }
    return new Redaction(parts);
  }

  static Redaction ofEntries(List<Entry> secrets) {
    return new Redaction(secrets.stream().flatMap(Secrets::parts).toList());
  }

  public Redaction and(Redaction other) {
    return other.values.isEmpty()
        ? this
        : new Redaction(Stream.concat(values.stream(), other.values.stream()).toList());
  }

  @Override
  public String apply(String text) {
    String result = text;
    for (String value : values) {
      result = withoutCut(result.replace(value, HIDDEN), value);
    }
    return result;
  }

  private static String withoutCut(String line, String value) {
    if (!line.startsWith(CUT) && !line.endsWith(CUT)) {
      return line;
    }
    int end = line.length() - 1;
    for (int length = Math.min(value.length(), end); length >= MIN_LENGTH; length--) {
      if (line.endsWith(CUT) && line.regionMatches(end - length, value, 0, length)) {
        return withoutCut(line.substring(0, end - length), value) + HIDDEN + CUT;
      }
      if (line.startsWith(CUT) && line.regionMatches(1, value, value.length() - length, length)) {
        return CUT + HIDDEN + withoutCut(line.substring(1 + length), value);
      }
    }
    return end > MIN_LENGTH && value.contains(line.substring(1, end)) ? HIDDEN : line;
  }

  /** Without the secrets. */
  @Override
  public String toString() {
    return "Redaction[" + values.size() + " values]";
  }
}
