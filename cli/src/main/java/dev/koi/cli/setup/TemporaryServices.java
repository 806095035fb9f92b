package dev.koi.cli.setup;

import dev.koi.config.Configuration;
import dev.koi.config.HostName;
import dev.koi.config.Loader;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.info.Mistake;
import dev.koi.core.name.NodeName;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.definition.DefinitionParser;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.definition.ServiceDefinition;
import dev.koi.services.definition.ServiceRenderer;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.NewService;
import dev.koi.services.template.ReplicatedService;
import dev.koi.services.template.ServicePlanner;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes a definition's service for one command, on a machine that need not be a node. */
public final class TemporaryServices implements AutoCloseable {
  private final Path folder;
  private final NodeName node;
  private final ServicePlanner planner;

  public TemporaryServices(Map<String, String> environment) throws IOException {
    node = HostName.read();
    // No daemon ever runs with it, so its password protects nothing.
    Configuration defaults =
        Objects.requireNonNull(
            Loader.parse("koi.conf", "cluster { password not-a-node-of-any-cluster }\n")
                .configuration());
    planner =
        new ServicePlanner(new GroupFolders(defaults, node), Path.of("koi.conf"), environment);
    folder = Files.createTempDirectory("koi-service-");
    DurableFiles.setMode(folder, DurableFiles.PUBLIC_EXECUTABLE);
  }

  public ServicePlanner planner() {
    return planner;
  }

  /**
   * The file's replicated service that has this script. The others need not work on this machine.
   *
   * @param group null: any
   */
  public ReplicatedService write(
      DefinitionParser.Result file, @Nullable String group, String script)
      throws TemplateException, IOException {
    TemplateException.throwIfAny(file.mistakes().stream().map(Mistake::toString).toList());
    TemplateException.throwIfAny(
        DefinitionCipher.unresolved(file.definition()).stream()
            .map(entry -> entry.valueAt() + ": this needs the secret itself, not a reference")
            .toList());
    List<ReplicatedService> written = new ArrayList<>();
    for (ServiceDefinition service : file.definition().services(node)) {
      if ((group == null || group.equals(service.group().text())) && has(service, script)) {
        written.add(write(service, folder.resolve(written.size() + "-" + service.name())));
      }
    }
    if (written.isEmpty()) {
      throw new TemplateException("the definition has no service with the script `" + script + "`");
    }
    return ReplicatedService.choose(written, script, "the definition");
  }

  private static boolean has(ServiceDefinition service, String script) throws TemplateException {
    String template = service.template();
    return service.files().containsKey(script)
        || (template != null
            && TemplateCatalog.named(template).files().stream()
                .anyMatch(file -> file.name().equals(script) || file.actions().contains(script)));
  }

  private ReplicatedService write(ServiceDefinition service, Path place)
      throws TemplateException, IOException {
    RenderedService rendered = new ServiceRenderer(planner).render(service, place, Map.of());
    LocalServices.stage(rendered, place);
    NewService templated = rendered.templated();
    if (templated != null) {
      templated.makeDataFolders();
    }
    return new ReplicatedService(
        service.group().text(), service.name().text(), place, rendered.conf().options());
  }

  /** The folder has the service's secrets. */
  @Override
  public synchronized void close() throws IOException {
    if (Files.exists(folder)) {
      DurableFiles.deleteTree(folder);
    }
  }
}
