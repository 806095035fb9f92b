package dev.koi.services;

import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The file {@code .template} in a service's folder: which template wrote it, and the hash of each
 * file as written. It tells an outdated script from an edited one.
 */
public record TemplateStamp(String template, Map<String, String> hashes) {

  public static final String FILE_NAME = ".template";

  public TemplateStamp {
    hashes = Collections.unmodifiableMap(new TreeMap<>(hashes));
  }

  /** Empty for a service that no template wrote. */
  public static Optional<TemplateStamp> read(Path service) {
    Path file = service.resolve(FILE_NAME);
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    for (Entry entry : InfoText.read(file).entries()) {
      if (entry.key().equals("template") && entry.value() != null) {
        Map<String, String> hashes = new TreeMap<>();
        entry.children().forEach(child -> hashes.put(child.key(), String.valueOf(child.value())));
        return Optional.of(new TemplateStamp(entry.value(), hashes));
      }
    }
    return Optional.empty();
  }

  /** The names of the files that were changed or deleted since the template wrote them. */
  public List<String> editedIn(Path service) throws IOException {
    List<String> edited = new ArrayList<>();
    for (String name : hashes.keySet()) {
      if (!matches(service, name)) {
        edited.add(name);
      }
    }
    return edited;
  }

  /** Whether this file of the service is as the template wrote it. */
  public boolean matches(Path service, String name) throws IOException {
    Path file = service.resolve(name);
    return hashes.containsKey(name)
        && Files.isRegularFile(file)
        && Files.size(file) <= InfoText.MAX_FILE_BYTES
        && hash(Files.readAllBytes(file)).equals(hashes.get(name));
  }

  /** The content of the file. */
  public String text() {
    StringBuilder text =
        new StringBuilder("; Read by `koi service list` and `koi service refresh`.\n");
    text.append("template ").append(template).append(" {\n");
    hashes.forEach((name, hash) -> text.append("    " + name + " " + hash + "\n"));
    return text.append("}\n").toString();
  }

  /** The hash of a file's content. */
  public static String hash(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
