package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.collect.Bytes;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link ServiceFile} as an entry of a definition, with its content inline, and back. */
final class FileEntries {

  static final String TEXT = "text";
  static final String BASE64 = "base64";
  static final String TO = "to";
  static final String EXECUTABLE = "executable";

  private FileEntries() {}

  static Entry entry(String name, ServiceFile file) {
    String text = file.asText();
    if (file.type() == ServiceFile.Type.LINK) {
      String target = new String(file.content().toArray(), StandardCharsets.UTF_8);
      return Entries.section(DefinitionTree.LINK, name, List.of(Entries.value(TO, target)));
    }
    List<Entry> children = new ArrayList<>();
    children.add(
        text == null || Secrets.REFERENCE.matcher(text).matches()
            ? Entries.value(BASE64, Base64.getEncoder().encodeToString(file.content().toArray()))
            : Entries.value(TEXT, text));
    boolean script = file.type() == ServiceFile.Type.SCRIPT;
    if (file.secret() && script) {
      children.add(Entries.value(EXECUTABLE, "true"));
    }
    String key =
        file.secret()
            ? DefinitionTree.SECRET
            : script ? DefinitionTree.SCRIPT : DefinitionTree.FILE;
    return Entries.section(key, name, children);
  }

  /**
   * The file of an entry whose secrets are resolved.
   *
   * @throws IllegalArgumentException if it would lie or point outside the service's folder
   */
  static ServiceFile file(Entry entry) {
    String name = Entries.text(entry);
    String problem = nameProblem(name);
    if (problem != null) {
      throw new IllegalArgumentException(problem);
    }
    List<Entry> keys = entry.children();
    if (entry.key().equals(DefinitionTree.LINK)) {
      String target = Objects.requireNonNullElse(Entries.find(keys, TO), "");
      if (!ServiceFile.isLegalName(target)) {
        throw new IllegalArgumentException(
            "link %s: expected `to FILE` with a file beside or below it, not '%s'"
                .formatted(name, target));
      }
      return ServiceFile.link(target);
    }
    String base64 = Entries.find(keys, BASE64);
    byte[] content =
        base64 == null
            ? Objects.requireNonNullElse(Entries.find(keys, TEXT), "")
                .getBytes(StandardCharsets.UTF_8)
            : decode(entry, base64);
    boolean script =
        entry.key().equals(DefinitionTree.SCRIPT) || "true".equals(Entries.find(keys, EXECUTABLE));
    return new ServiceFile(
        script ? ServiceFile.Type.SCRIPT : ServiceFile.Type.DATA,
        Bytes.wrap(content),
        entry.key().equals(DefinitionTree.SECRET));
  }

  private static byte[] decode(Entry file, String base64) {
    try {
      return Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s %s: its base64 is wrong: %s"
              .formatted(file.key(), Entries.text(file), e.getMessage()),
          e);
    }
  }

  /** Why no file of a service can have this name; null if one can. */
  static @Nullable String nameProblem(String name) {
    String first = name.split("/", -1)[0];
    if (first.equals(ServiceConf.FILE_NAME)) {
      return "service.conf is written from the service's keys: write them here, or use `from"
          + " FOLDER`";
    }
    if (first.equals("disabled")) {
      return "a file named disabled stops the service on one node, and is no part of a definition";
    }
    return ServiceFile.isLegalName(name)
        ? null
        : "expected a name inside the service's folder, such as app.ini or conf/app.ini: no leading"
            + " / or period, no spaces, at most 5 levels; found '"
            + name
            + "'";
  }

  /**
   * A warning if the definition has a file's text, and another text lies beside it by that name.
   */
  static Stream<String> ignoredCopy(Entry entry) {
    if (entry.at().file().isEmpty() || !entry.key().equals(DefinitionTree.FILE)) {
      return Stream.empty();
    }
    Path beside = Path.of(entry.at().file()).resolveSibling(Entries.text(entry));
    try {
      ServiceFile found = Files.isRegularFile(beside) ? ServiceFile.read(beside) : null;
      return found == null || found.content().equals(file(entry).content())
          ? Stream.empty()
          : Stream.of(
              "%s: %s differs from the text here, and is not used; to use it, write `file %s { }`"
                  .formatted(entry.at(), beside, Entries.text(entry)));
    } catch (IOException _) {
      return Stream.empty(); // the definition does not need that file
    }
  }
}
