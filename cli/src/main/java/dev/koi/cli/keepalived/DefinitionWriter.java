package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Group;
import dev.koi.cli.keepalived.Translation.Purpose;
import dev.koi.cli.keepalived.Translation.Service;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.info.Mistake;
import dev.koi.services.definition.DefinitionParser;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Writes a translation into a new folder, for {@code koi apply}: all of it or nothing. */
public final class DefinitionWriter {

  /** The whole definition. */
  public static final String CLUSTER = "cluster.conf";

  /** The part of it that can run beside keepalived. */
  public static final String CHECKS = "checks.conf";

  /** What became of every line. */
  public static final String REPORT = "report.txt";

  private DefinitionWriter() {}

  /** Only its owner can enter the folder, because commands may hold passwords. */
  public static void write(Translation translation, Path folder)
      throws IOException, ImportException {
    Path parent = folder.toAbsolutePath().getParent();
    if (parent == null || Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(
          folder.toString(), null, "it exists already; remove it, or name another with --folder");
    }
    if (!Files.isDirectory(parent)) {
      throw new NoSuchFileException(parent.toString());
    }
    if (!Files.isWritable(parent)) {
      throw new IOException(parent + ": this folder is not writable; name another with --folder");
    }
    Path draft = Files.createTempDirectory(parent, ".koi-import.");
    try {
      for (Map.Entry<String, String> file : files(translation).entrySet()) {
        Path path = draft.resolve(file.getKey());
        Files.createDirectories(path.resolveSibling(""));
        DurableFiles.write(path, file.getValue(), DurableFiles.PRIVATE);
      }
      List<Mistake> mistakes = DefinitionParser.read(draft.resolve(CLUSTER)).mistakes();
      if (!mistakes.isEmpty()) {
        throw new ImportException("koi would refuse the result: " + mistakes.getFirst().text());
      }
      Files.move(draft, folder);
    } finally {
      remove(draft);
    }
    DurableFiles.sync(parent);
  }

  private static Map<String, String> files(Translation translation) throws IOException {
    Map<String, String> files = new LinkedHashMap<>();
    files.put(
        CLUSTER,
        "; From `koi import keepalived`. Apply it once keepalived has stopped.\n"
            + DefinitionText.of(translation.groups(), Set.of(Purpose.values())));
    files.put(
        CHECKS,
        "; cluster.conf without addresses and notify scripts. It can run beside keepalived.\n"
            + DefinitionText.of(translation.groups(), Set.of(Purpose.CHECK)));
    files.put(REPORT, ReportText.complete(translation.findings()));
    for (Group group : translation.groups()) {
      for (Service service : group.services()) {
        for (Map.Entry<String, Content> own : service.byNode().entrySet()) {
          Wrapper wrapper = own.getValue().wrapper();
          if (wrapper != null) {
            files.put(
                DefinitionText.commandsFile(group, service, own.getKey()),
                own.getValue().commands());
            for (String resource : List.of(wrapper.resource(), Wrapper.LIBRARY)) {
              files.put(DefinitionText.WRAPPERS + resource, Wrapper.text(resource));
            }
          }
        }
      }
    }
    return files;
  }

  private static void remove(Path draft) throws IOException {
    if (Files.exists(draft)) {
      try (Stream<Path> paths = Files.walk(draft)) {
        for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}
