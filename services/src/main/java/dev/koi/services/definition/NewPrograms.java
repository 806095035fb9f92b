package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.services.template.TemplateCatalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the changes that deploy a program, which a roll-out watches on its first master. */
public final class NewPrograms {

  private static final Set<String> UNIT = Set.of("unit");

  private NewPrograms() {}

  /**
   * The groups in which a service gets a new image, or another systemd unit. The unit of a new
   * service does not count, because it replaces none that has worked.
   */
  public static SortedSet<GroupName> groups(Definition wanted, Definition current) {
    Map<String, Entry> present = new HashMap<>();
    current.forEachService((group, service) -> present.put(group + "/" + service.value(), service));
    SortedSet<GroupName> groups = new TreeSet<>();
    wanted.forEachService((group, service) -> {
      Entry former = present.get(group + "/" + service.value());
      if (former == null
          ? !images(service).isEmpty()
          : !images(former).containsAll(images(service))
              || !values(former, UNIT).containsAll(values(service, UNIT))) {
        groups.add(group);
      }
    });
    return groups;
  }

  private static List<String> images(Entry service) {
    String template = Entries.find(service.children(), DefinitionTree.TEMPLATE);
    return template == null
        ? List.of()
        : values(service, TemplateCatalog.pinnedVariables(template).keySet());
  }

  private static List<String> values(Entry service, Set<String> names) {
    return PinnedValues.keys(service).stream()
        .filter(key -> !key.section() && names.contains(key.key()))
        .map(Entries::text)
        .toList();
  }
}
