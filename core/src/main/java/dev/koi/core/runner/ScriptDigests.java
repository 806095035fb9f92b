package dev.koi.core.runner;

import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.ServiceDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Makes the digests of scripts that a node reports. Nodes of different versions compare them. */
public final class ScriptDigests {
  private ScriptDigests() {}

  /**
   * The digest of a group's services, from the content hashes that the folder scan has taken. Where
   * the folder is, and whether a service is disabled on this node, do not count.
   */
  public static long ofGroup(List<ServiceSpec> services) {
    List<String> lines = new ArrayList<>();
    for (ServiceSpec service : services) {
      String prefix = service.name().text() + " " + service.priority() + " ";
      service
          .scripts()
          .forEach((action, file) -> lines.add(prefix + action.name() + " " + file.content()));
    }
    return GroupDigests.ofText(String.join("\n", lines.stream().sorted().toList()));
  }

  /** The digest of a service that is nothing but its action scripts, such as a package. */
  public static ServiceDigest ofService(ServiceSpec service) {
    SortedMap<String, Integer> files = new TreeMap<>();
    service
        .scripts()
        .forEach((action, script) ->
            files.put(service.single() ? "" : action.word(), ServiceDigest.hash(script.content())));
    return new ServiceDigest(service.name(), false, 0, new TreeMap<>(), files, List.of());
  }
}
