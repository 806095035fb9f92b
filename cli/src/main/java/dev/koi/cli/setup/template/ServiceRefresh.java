package dev.koi.cli.setup.template;

import dev.koi.wire.services.FolderScan;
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

  /**
   * Returns a sentence for each change. Each file is replaced atomically; an edited one is kept.
   */
  public static List<String> run(FolderScan.Service service) throws TemplateException, IOException {
    Path folder = service.path();
    TemplateStamp old =
        TemplateStamp.read(folder)
            .orElseThrow(
                () -> new TemplateException(folder + " was not written by `koi service add`."));
    Template template = TemplateCatalog.named(old.template());
    requireSettings(template, service);
    TemplateStamp current = TemplateStamp.of(template);
    List<String> changes = new ArrayList<>();
    // Libraries come last in a template, and must be there before the scripts that use them.
    for (Template.File file : template.files().reversed()) {
      Path target = folder.resolve(file.name());
      if (!current.matches(target, file.name())) {
        String change = "Updated " + target;
        if (Files.exists(target) && !old.matches(target, file.name())) {
          change += "; your edited version is kept as " + keepCopy(target).getFileName();
        }
        DurableFiles.create(temporary(folder), file);
        commit(target);
        changes.add(change + ".");
      }
      for (String action : file.actions()) {
        if (Files.notExists(folder.resolve(action), LinkOption.NOFOLLOW_LINKS)) {
          changes.add(
              "Added "
                  + Files.createSymbolicLink(folder.resolve(action), Path.of(file.name()))
                  + ".");
        }
      }
    }
    if (!current.equals(old)) {
      DurableFiles.create(temporary(folder), current.text(), DurableFiles.PUBLIC_FILE);
      commit(folder.resolve(TemplateStamp.FILE_NAME));
    }
    DurableFiles.sync(folder);
    return changes;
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

  private static Path keepCopy(Path file) throws IOException {
    for (int number = 1; ; number++) {
      Path copy = file.resolveSibling(file.getFileName() + "." + number + ".bak");
      if (Files.notExists(copy, LinkOption.NOFOLLOW_LINKS)) {
        return Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  private static String temporaryName() {
    return ".refresh." + ProcessHandle.current().pid();
  }

  private static Path temporary(Path folder) throws IOException {
    Path file = folder.resolve(temporaryName());
    Files.deleteIfExists(file);
    return file;
  }

  private static void commit(Path target) throws IOException {
    Files.move(target.resolveSibling(temporaryName()), target, StandardCopyOption.ATOMIC_MOVE);
  }
}
