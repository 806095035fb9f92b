package dev.koi.cli.support;

import dev.koi.config.DefinedSettings;
import dev.koi.config.KeyBook;
import dev.koi.config.KeyChange;
import dev.koi.config.KeyRow;
import dev.koi.config.Loader;
import dev.koi.config.doctor.ServiceConfText;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.services.SecretFiles;
import dev.koi.services.ServiceMarker;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads koi.conf and the service.conf files, writes them anew without secrets, and tells a {@link
 * Redactor} the secrets. No file is copied: comments and unknown keys may hold anything. A file
 * with secrets that cannot be read is an error, since that secret could not be removed from the
 * log.
 */
final class ShareableFiles {

  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)pas|pw|secret|token|key|credential|auth|community|_kg");
  private static final Pattern PLAIN_FENCE_KEY =
      Pattern.compile("fence\\.(timeout|delay|monitor_interval|.*\\.(agent|action))");
  private static final Pattern URL_PASSWORD = Pattern.compile("://[^:/\\s]*:(\\S+?)@");
  private static final Set<String> PLAIN_KEYS =
      Set.of("agent", "action", "timeout", "keyfile", "tls_key", "token_file", "password_file");

  /** Removing each "1" or "true" that a variable holds would leave no readable log. */
  private static final int MIN_ORDINARY_VALUE = 6;

  private final Redactor redactor;
  private final KeyBook book;
  private final Map<String, String> texts = new TreeMap<>();
  private final Set<String> groups = new TreeSet<>(Set.of("default"));

  ShareableFiles(List<Path> files, Redactor redactor) throws IOException {
    if (files.isEmpty()) {
      throw new IOException(Loader.NO_FILE);
    }
    this.redactor = redactor;
    this.book = KeyBook.read(files);
    List<Path> all = new ArrayList<>(files);
    Stream.of(DefinedSettings.file(files)).filter(Files::exists).forEach(all::add);
    for (Path file : all) {
      for (Entry entry : parse(file)) {
        secrets(entry.key(), entry);
        if (entry.key().equals("group") && entry.value() != null && !entry.value().isEmpty()) {
          groups.add(entry.value());
        }
      }
    }
    settings();
    secretFile(value("cluster.keyfile"));
    secretFile(value("api.tls_key"));
    secretFile(value("store.tls_key"));
    secretFile(value("store.password_file"));
    for (String group : groups) {
      String folder = value("group." + group + ".folder");
      for (Path service : folder == null ? List.<Path>of() : list(Path.of(folder))) {
        service(group, service);
      }
    }
  }

  /** By their names in the archive. */
  Map<String, String> texts() {
    return texts;
  }

  /** Null if the key has no value, or names a group that cannot exist. */
  @Nullable String value(String key) {
    try {
      return book.row(key).value();
    } catch (KeyChange.Refused _) {
      return null;
    }
  }

  /** From the text as it is written, so that values count that the loader refuses or overrides. */
  private void secrets(String section, Entry entry) {
    entry.children().forEach(child -> secrets(section, child));
    String key = entry.key();
    String value = entry.value();
    if (value == null || entry.section() || PLAIN_KEYS.contains(key)) {
      return;
    }
    if (key.startsWith("webhook") || key.equals("slack") || key.equals("alertmanager")) {
      for (String url : value.split("[,;\\s]+", -1)) {
        redactor.add(url);
        URL_PASSWORD.matcher(url).results().forEach(found -> redactor.add(found.group(1)));
        words(url.replaceFirst("^\\w+://[^/?]*", "").replace("/api/v2/alerts", ""), "[/?&=]");
      }
    } else if (key.equals("endpoints")) {
      URL_PASSWORD.matcher(value).results().forEach(found -> redactor.add(found.group(1)));
    } else if (key.equals("command")) {
      words(value.replaceFirst("^\\S+", ""), "[\\s=]");
    } else if (section.equals("fence") || SECRET_NAME.matcher(key).find()) {
      variable(entry);
    }
  }

  private void settings() {
    StringBuilder text = new StringBuilder();
    for (KeyRow row : book.rows()) {
      String value = row.value();
      if (value == null) {
        continue;
      }
      boolean webhooks = row.name().equals("notify.webhooks");
      boolean fence =
          row.name().startsWith("fence.") && !PLAIN_FENCE_KEY.matcher(row.name()).matches();
      boolean hidden = row.file() != null && (row.secret() || webhooks || fence);
      String shown = hidden ? ServiceConfText.HIDDEN : InfoText.word(value);
      text.append(row.name() + " " + shown + "  ; " + row.source() + "\n");
    }
    texts.put("configuration.txt", text.toString());
  }

  private void service(String group, Path folder) throws IOException {
    for (Path file : list(folder)) {
      if (file.endsWith("service.conf")) {
        List<Entry> entries = parse(file);
        String name = "services/" + group + "/" + folder.getFileName() + "/service.conf";
        texts.put(name, ServiceConfText.of(entries));
        for (Entry entry : entries) {
          entry.children().forEach(this::variable);
          if (entry.key().equals("command") && entry.value() != null) {
            words(entry.value().replaceFirst("^\\S+", ""), "[\\s='\"]");
          }
        }
      } else if (file.endsWith(ServiceMarker.FILE_NAME)) {
        content(file); // fails if this user may not read which files are secret
      }
    }
    for (Path secret : SecretFiles.in(folder)) {
      secretFile(secret.toString());
    }
  }

  private void variable(Entry entry) {
    String value = entry.value();
    if (value != null
        && (value.length() >= MIN_ORDINARY_VALUE || SECRET_NAME.matcher(entry.key()).find())) {
      redactor.add(value);
    }
  }

  /** Any word of a line that cannot be parsed may be a secret. */
  private List<Entry> parse(Path file) throws IOException {
    content(file);
    Parsed parsed = InfoText.read(file);
    for (Mistake mistake : parsed.mistakes()) {
      String line =
          content(Path.of(mistake.at().file()))
              .lines()
              .skip(Math.max(0, mistake.at().line() - 1))
              .findFirst()
              .orElse("");
      if (line.contains("#include")) {
        throw new IOException(mistake + "; its secrets could not be removed");
      }
      words(line, "[\\s\"{}]");
    }
    return parsed.entries();
  }

  private void secretFile(@Nullable String name) throws IOException {
    if (name != null && !Files.isDirectory(Path.of(name))) {
      String content = content(Path.of(name));
      redactor.add(content);
      Stream.of(content.split("\\s+", -1))
          .filter(word -> word.length() >= 16)
          .forEach(redactor::add);
    }
  }

  private void words(String text, String separators) {
    Stream.of(text.split(separators, -1))
        .filter(word -> word.length() >= MIN_ORDINARY_VALUE)
        .forEach(redactor::add);
  }

  private static String content(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(InfoText.MAX_FILE_BYTES), StandardCharsets.UTF_8);
    } catch (NoSuchFileException _) {
      return "";
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    if (Files.notExists(folder) || Files.isRegularFile(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }
}
