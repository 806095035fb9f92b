package dev.koi.cli.setup;

import dev.koi.config.Configuration;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.core.name.GroupName;
import dev.koi.services.definition.Definition;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The sections of a definition that a node's own files lack.
 *
 * @param configuration the node's with them
 */
public record LocalSettings(Path file, List<Entry> missing, Configuration configuration) {
  private static final String GROUP = "group";

  /** Changes nothing; throws if the node has other values, or would not start. */
  public static LocalSettings plan(Definition definition, List<Path> files, GroupFolders node)
      throws TemplateException {
    List<Entry> present =
        files.stream().flatMap(file -> InfoText.read(file, Map.of()).entries().stream()).toList();
    List<Entry> missing = new ArrayList<>();
    for (Entry section : definition.settings(node.node())) {
      List<Entry> same =
          Entries.all(present, section.key()).stream()
              .filter(each -> Entries.text(each).equals(Entries.text(section)))
              .toList();
      List<Entry> keys = missingKeys(section, Entries.inside(same, section.key()));
      if (same.isEmpty() && needsFolder(section)) {
        Path groups = node.of(GroupName.DEFAULT.text()).resolveSibling("groups");
        keys.add(Entries.value("folder", groups.resolve(Entries.text(section)).toString()));
      }
      if (!keys.isEmpty()) {
        missing.add(Entries.with(section, keys));
      }
    }
    Loaded loaded = Loader.loadWith(files, node.node(), Entries.write(missing));
    TemplateException.throwIfAny(
        loaded.problems().stream()
            .filter(problem -> problem.severity() == Severity.ERROR)
            .map(Problem::text)
            .toList());
    return new LocalSettings(
        files.getLast(), missing, Objects.requireNonNull(loaded.configuration()));
  }

  private static List<Entry> missingKeys(Entry section, List<Entry> present)
      throws TemplateException {
    List<Entry> keys = new ArrayList<>();
    for (Entry key : section.children()) {
      List<Entry> same = Entries.all(present, key.key());
      if (same.isEmpty()) {
        keys.add(key);
      } else if (same.stream()
          .noneMatch(each -> Entries.write(List.of(each)).equals(Entries.write(List.of(key))))) {
        throw new TemplateException(
            "%s: %s has another value than in the definition; change one of them"
                .formatted(same.getLast().at(), key.key()));
      }
    }
    return keys;
  }

  private static boolean needsFolder(Entry section) {
    return section.key().equals(GROUP)
        && !Entries.text(section).equals(GroupName.DEFAULT.text())
        && !"package".equals(Entries.find(section.children(), "type"));
  }

  /** Appends them to the file. Other users can no longer read it if they may hold a secret. */
  public void write() throws IOException {
    if (!missing.isEmpty()) {
      String before = Files.readString(file);
      String after = before + "\n; Added by koi apply --local.\n" + Entries.write(missing);
      boolean secret =
          missing.stream().anyMatch(section -> List.of("notify", "fence").contains(section.key()));
      DurableFiles.edit(file, before, after, StandardCharsets.UTF_8, secret);
    }
  }
}
