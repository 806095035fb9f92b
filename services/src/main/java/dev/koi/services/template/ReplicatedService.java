package dev.koi.services.template;

import dev.koi.core.service.ServiceOptions;
import dev.koi.services.FolderScan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A group's replicated service on this machine, for the scripts that need no runner. */
public record ReplicatedService(String group, String name, Path folder, ServiceOptions options) {

  /**
   * The installed one that has this script.
   *
   * @param group null: any
   */
  public static ReplicatedService find(GroupFolders groups, @Nullable String group, String script)
      throws TemplateException, IOException {
    List<ReplicatedService> all = new ArrayList<>();
    for (String each : group == null ? groups.all().keySet() : List.of(group)) {
      for (FolderScan.Service service : groups.services(each)) {
        all.add(
            new ReplicatedService(
                each, service.name().text(), service.path(), service.conf().options()));
      }
    }
    return choose(all, script, "this node");
  }

  /**
   * The only one of these services that is replicated and has the script.
   *
   * @param owner of the services, for a message
   */
  public static ReplicatedService choose(List<ReplicatedService> all, String script, String owner)
      throws TemplateException {
    List<ReplicatedService> replicated =
        all.stream().filter(each -> each.options.replication() != null).toList();
    List<ReplicatedService> able =
        replicated.stream()
            .filter(each -> Files.isExecutable(each.folder.resolve(script)))
            .toList();
    if (able.size() > 1) {
      throw new TemplateException(
          "the groups %s have a replicated service: name one with --group"
              .formatted(able.stream().map(ReplicatedService::group).toList()));
    }
    if (able.isEmpty()) {
      throw new TemplateException(
          replicated.isEmpty()
              ? owner + " has no replicated service"
              : "%s has no script `%s` (docs/reference/replication-scripts.md)"
                  .formatted(replicated.getFirst().name, script));
    }
    return able.getFirst();
  }

  /** What that script gets beside the variables of service.conf. */
  public Map<String, String> variables(ServicePlanner planner, String script) {
    return planner.checkVariables(script, group, name, options.user());
  }
}
