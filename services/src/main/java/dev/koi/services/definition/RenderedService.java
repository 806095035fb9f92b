package dev.koi.services.definition;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.message.Action;
import dev.koi.core.service.ReplicaAction;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceFile;
import dev.koi.services.TemplateStamp;
import dev.koi.services.template.FileOwner;
import dev.koi.services.template.GroupStorage;
import dev.koi.services.template.NewService;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files that a service of the definition has on this node.
 *
 * @param files those of the definition, and service.conf if it has one
 * @param templated what its template writes; null if it has none
 * @param programs see {@link ServiceMarker#programs}
 */
public record RenderedService(
    ServiceDefinition definition,
    Path folder,
    ServiceConf conf,
    SortedMap<String, ServiceFile> files,
    @Nullable NewService templated,
    Map<String, String> programs) {

  public static final String RELOAD = "reload";

  /** The name of its template; empty if it has none. */
  public String template() {
    return Objects.requireNonNullElse(definition.template(), "");
  }

  /** The service as the other services of its group see it. */
  public GroupStorage.Member member() throws TemplateException {
    return GroupStorage.Member.of(
        definition.name().text(), ServiceRenderer.priority(definition), template(), conf.options());
  }

  /** Whether the definition or the template gives it a file of this name. */
  public boolean has(String name) {
    return files.containsKey(name)
        || (templated != null && templated.template().fileNames().contains(name));
  }

  /** The template's password files that the definition does not replace, with their contents. */
  public SortedMap<String, String> passwords() {
    SortedMap<String, String> passwords = new TreeMap<>();
    if (templated != null) {
      templated.secrets().forEach((name, text) -> passwords.put("secrets/" + name, text + "\n"));
    }
    passwords.keySet().removeAll(files.keySet());
    return passwords;
  }

  /** Whether this is a file with that text, whatever its mode. */
  public static boolean hasContent(Path file, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return Files.isRegularFile(file)
        && Files.size(file) == bytes.length
        && Arrays.equals(Files.readAllBytes(file), bytes);
  }

  /** Makes this folder and writes all its files there. The caller flushes it, if it is kept. */
  public void stage(Path staging) throws IOException {
    DurableFiles.makeFolders(staging);
    if (templated != null) {
      // The template's service.conf is open to all, so the text with its secrets comes later.
      templated.with("", templated.user(), List.of()).fill(staging);
    }
    for (Map.Entry<String, ServiceFile> entry : files.entrySet()) {
      Path path = staging.resolve(entry.getKey());
      DurableFiles.makeFolders(path.resolveSibling(""));
      Files.deleteIfExists(path);
      write(entry.getKey(), entry.getValue(), path);
    }
  }

  private void write(String name, ServiceFile file, Path path) throws IOException {
    if (file.type() == ServiceFile.Type.LINK) {
      Files.createSymbolicLink(
          path, Path.of(new String(file.content().toArray(), StandardCharsets.UTF_8)));
      return;
    }
    boolean script = file.type() == ServiceFile.Type.SCRIPT;
    String open = script ? DurableFiles.PUBLIC_EXECUTABLE : DurableFiles.PUBLIC;
    String closed = script ? "rwx------" : DurableFiles.PRIVATE;
    DurableFiles.stage(path, file.content().view(), file.secret() ? closed : open);
    // The daemon reads service.conf, so the service's user must not be able to change it.
    if (file.secret() && !name.equals(ServiceConf.FILE_NAME)) {
      FileOwner.giveTo(conf.options().user(), path);
    }
  }

  /** What makes a local service in its folder another one than this; empty if nothing does. */
  public List<String> differences() throws IOException {
    List<String> found = new ArrayList<>();
    ServiceConf present = ServiceConf.read(folder);
    if (!present.errors().isEmpty() || !present.options().equals(conf.options())) {
      found.add(ServiceConf.FILE_NAME);
    }
    if (templated != null) {
      TemplateStamp stamp = TemplateStamp.read(folder).orElse(null);
      found.addAll(
          stamp != null && stamp.template().equals(template())
              ? stamp.editedIn(folder)
              : List.of("template"));
    }
    for (Map.Entry<String, String> password : passwords().entrySet()) {
      if (!hasContent(folder.resolve(password.getKey()), password.getValue())) {
        found.add(password.getKey());
      }
    }
    for (Map.Entry<String, ServiceFile> file : files.entrySet()) {
      String name = file.getKey();
      if (!name.equals(ServiceConf.FILE_NAME)
          && !ServiceFile.hashAt(folder.resolve(name)).equals(file.getValue().hash())) {
        found.add(name);
      }
    }
    Stream.concat(
            Stream.of(Action.values()).map(Action::word),
            Stream.of(ReplicaAction.values()).map(ReplicaAction::word))
        .filter(action -> !has(action) && Files.exists(folder.resolve(action)))
        .forEach(found::add);
    return found;
  }
}
