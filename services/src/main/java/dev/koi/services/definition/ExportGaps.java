package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.core.name.NodeName;
import dev.koi.services.ServiceFile;
import dev.koi.services.template.Parameter;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Names what the nodes need and an export lacks, while it can still be saved. */
public final class ExportGaps {

  private static final String REPOSITORY_CONF = "pgbackrest.conf";

  private static final Pattern REPOSITORY_FILE =
      Pattern.compile("(?m)^[ \\t]*repo\\d+-(?:[\\w-]+-file|gcs-key)[ \\t]*=[ \\t]*(/.*\\S)");

  private ExportGaps() {}

  /** One sentence for each gap, with the nodes that have it. */
  public static List<String> of(Definition export, List<DefinitionMerge.Local> nodes) {
    Map<String, SortedSet<String>> gaps = new LinkedHashMap<>();
    for (DefinitionMerge.Local node : nodes) {
      NodeName name = new NodeName(node.node());
      Map<String, ServiceDefinition> exported = new HashMap<>();
      export.services(name).forEach(service -> exported.put(service.place(), service));
      for (ServiceDefinition running : node.definition().services(name)) {
        ServiceDefinition service = exported.get(running.place());
        List<String> found = new ArrayList<>();
        if (service == null) {
          found.add("is a local service that is not in the export; see --local");
        } else {
          found.addAll(changedPasswords(running, service));
          outsideFiles(service).stream()
              .filter(path -> !isInFolderOf(service, path))
              .forEach(path ->
                  found.add(
                      "reads %s, which is not in the export; make it a `secret` of the service"
                          .formatted(path)));
        }
        found.forEach(gap ->
            gaps.computeIfAbsent(running.place() + "\n" + gap, _ -> new TreeSet<>())
                .add(node.node()));
      }
    }
    return gaps.entrySet().stream()
        .map(gap ->
            gap.getKey().replaceFirst("\n", " on " + String.join(", ", gap.getValue()) + " "))
        .toList();
  }

  private static List<String> changedPasswords(
      ServiceDefinition running, ServiceDefinition exported) {
    return running.files().entrySet().stream()
        .filter(file -> file.getKey().startsWith("secrets/"))
        .filter(file -> {
          ServiceFile known = exported.files().get(file.getKey());
          return known == null || !known.content().equals(file.getValue().content());
        })
        .map(file -> "has its own " + file.getKey() + ", which is not in the export; see --local")
        .toList();
  }

  private static List<String> outsideFiles(ServiceDefinition service) {
    String template = service.template();
    if (template == null) {
      return List.of();
    }
    List<String> paths = new ArrayList<>();
    try {
      for (Parameter parameter : TemplateCatalog.named(template).parameters()) {
        String value = Entries.find(service.keys(), parameter.name());
        if (parameter.kind() == Parameter.Kind.FILE && value != null && value.startsWith("/")) {
          paths.add(value);
        }
      }
    } catch (TemplateException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    ServiceFile repository = service.files().get(REPOSITORY_CONF);
    if (repository != null) {
      REPOSITORY_FILE
          .matcher(Objects.requireNonNullElse(repository.asText(), ""))
          .results()
          .forEach(line -> paths.add(line.group(1)));
    } else if (Entries.find(service.keys(), "stanza") != null) {
      paths.add("/etc/" + REPOSITORY_CONF);
    }
    return List.copyOf(paths);
  }

  private static boolean isInFolderOf(ServiceDefinition service, String path) {
    return service.files().keySet().stream()
        .anyMatch(file -> path.endsWith("-" + service.name() + "/" + file));
  }
}
