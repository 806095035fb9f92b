package dev.koi.cli.setup.template;

import dev.koi.wire.info.Entry;
import dev.koi.wire.info.InfoText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The file {@code .template} in a service's folder: which template wrote it, and the hash of each
 * file as written. It tells an outdated script from an edited one.
 */
public record TemplateStamp(String template, Map<String, String> hashes) {

  static final String FILE_NAME = ".template";

  static TemplateStamp of(Template template) {
    Map<String, String> hashes = new TreeMap<>();
    for (Template.File file : template.files()) {
      hashes.put(file.name(), hash(file.text().getBytes(StandardCharsets.UTF_8)));
    }
    return new TemplateStamp(template.name(), hashes);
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

  /** One of {@code current}, {@code outdated} and {@code edited}. */
  public String stateOf(Path service) throws IOException {
    for (String name : hashes.keySet()) {
      if (!matches(service.resolve(name), name)) {
        return "edited";
      }
    }
    boolean current = TemplateCatalog.all().stream().map(TemplateStamp::of).anyMatch(this::equals);
    return current ? "current" : "outdated";
  }

  /** Whether the file is as the template wrote it. */
  boolean matches(Path file, String name) throws IOException {
    return Files.isRegularFile(file) && hash(Files.readAllBytes(file)).equals(hashes.get(name));
  }

  String text() {
    StringBuilder text =
        new StringBuilder("; Read by `koi service list` and `koi service refresh`.\n");
    text.append("template ").append(template).append(" {\n");
    hashes.forEach((name, hash) -> text.append("    " + name + " " + hash + "\n"));
    return text.append("}\n").toString();
  }

  private static String hash(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
