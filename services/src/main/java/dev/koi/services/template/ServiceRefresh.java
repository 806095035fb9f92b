package dev.koi.services.template;

import dev.koi.config.file.DurableFiles;
import dev.koi.services.FolderScan;
import dev.koi.services.TemplateStamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces a service's scripts with those of this release. Settings and secrets stay as they are.
 */
public final class ServiceRefresh {

  private ServiceRefresh() {}

  /** Returns a sentence for each change. An edited file is kept as a copy. */
  public static List<String> run(FolderScan.Service service) throws TemplateException, IOException {
    InstalledScripts installed = InstalledScripts.in(service.path());
    requireSettings(installed.template(), service);
    Path folder = service.path();
    List<String> written = filesToWrite(installed);
    List<String> obsolete = new ArrayList<>(installed.stamp().hashes().keySet());
    obsolete.removeAll(installed.template().stamp().hashes().keySet());
    obsolete.removeAll(written);
    obsolete.removeAll(installed.own());
    if (written.isEmpty() && installed.isOfThisRelease()) {
      return List.of();
    }
    List<String> edited = installed.edited();
    List<String> changes = new ArrayList<>();
    Path staging = Files.createTempDirectory(folder, ".refresh.");
    try {
      stage(installed.template(), staging);
      for (String name : written) {
        changes.add(describe("Updated ", folder.resolve(name), edited.contains(name)));
      }
      for (String name : obsolete) {
        changes.add(describe("Removed ", folder.resolve(name), edited.contains(name)));
      }
      commit(staging, folder, written, obsolete);
    } finally {
      DurableFiles.deleteTree(staging);
    }
    return List.copyOf(changes);
  }

  /** Helper files come last in a template, and must be there before the scripts that use them. */
  private static List<String> filesToWrite(InstalledScripts installed) throws IOException {
    TemplateStamp current = installed.template().stamp();
    List<String> names = new ArrayList<>();
    for (Template.File file : installed.template().files().reversed()) {
      if (!current.matches(installed.folder(), file.name())) {
        names.add(file.name());
      }
      for (String action : file.actions()) {
        Path link = installed.folder().resolve(action);
        if (!Files.isSymbolicLink(link)
            || !Files.readSymbolicLink(link).equals(Path.of(file.name()))) {
          names.add(action);
        }
      }
    }
    return names;
  }

  /** Everything is on the disk before anything is replaced, so a full disk changes nothing. */
  private static void stage(Template template, Path staging) throws IOException {
    for (Template.File file : template.files()) {
      file.stageIn(staging);
      for (String action : file.actions()) {
        Files.createSymbolicLink(staging.resolve(action), Path.of(file.name()));
      }
    }
    DurableFiles.stage(
        staging.resolve(TemplateStamp.FILE_NAME), template.stamp().text(), DurableFiles.PUBLIC);
    DurableFiles.syncTree(staging);
  }

  /** The stamp comes last, so that the next refresh completes one that was interrupted. */
  private static void commit(Path staging, Path folder, List<String> written, List<String> obsolete)
      throws IOException {
    try (ScriptPause _ = ScriptPause.begin(folder)) {
      for (String name : written) {
        replace(staging, folder, name);
      }
      for (String name : obsolete) {
        Files.deleteIfExists(folder.resolve(name));
      }
      replace(staging, folder, TemplateStamp.FILE_NAME);
    }
    DurableFiles.sync(folder);
  }

  private static void replace(Path staging, Path folder, String name) throws IOException {
    Files.move(staging.resolve(name), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }

  private static String describe(String verb, Path file, boolean edited) throws IOException {
    return edited && Files.exists(file)
        ? verb + file + "; your edited version is kept as " + keepCopy(file).getFileName() + "."
        : verb + file + ".";
  }

  /** Newer scripts may need what an older release did not write. */
  private static void requireSettings(Template template, FolderScan.Service service)
      throws TemplateException {
    List<String> errors = new ArrayList<>();
    service.conf().errors().forEach(error -> errors.add(error.toString()));
    TemplateException.throwIfAny(errors);
    for (Parameter parameter : template.parameters()) {
      String variable = parameter.variable();
      if (variable != null
          && !parameter.optional()
          && !service.conf().options().environment().containsKey(variable)) {
        errors.add(
            "The scripts need %s in the environment of %s/service.conf: %s"
                .formatted(variable, service.path(), parameter.help()));
      }
    }
    for (String secret : template.secrets()) {
      Path file = service.path().resolve("secrets").resolve(secret);
      if (Files.notExists(file)) {
        errors.add("The scripts need the password file " + file + ", equal on all nodes.");
      }
    }
    TemplateException.throwIfAny(errors);
  }

  /** Copies an edited file to its {@link #backupName}, durably: the original is replaced next. */
  public static Path keepCopy(Path file) throws IOException {
    Path copy = file.resolveSibling(backupName(file));
    Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
    if (Files.isRegularFile(copy, LinkOption.NOFOLLOW_LINKS)) {
      DurableFiles.sync(copy);
    }
    DurableFiles.sync(copy.resolveSibling(""));
    return copy;
  }

  /** {@code NAME.1.bak}, or with the next number that is free beside the file. */
  public static String backupName(Path file) {
    for (int number = 1; ; number++) {
      String name = file.getFileName() + "." + number + ".bak";
      if (!Files.exists(file.resolveSibling(name), LinkOption.NOFOLLOW_LINKS)) {
        return name;
      }
    }
  }
}
