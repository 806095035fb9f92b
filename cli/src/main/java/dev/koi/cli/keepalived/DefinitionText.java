package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Group;
import dev.koi.cli.keepalived.Translation.Purpose;
import dev.koi.cli.keepalived.Translation.Service;
import dev.koi.config.info.InfoText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A translation in the syntax of the cluster definition. */
final class DefinitionText {

  static final String WRAPPERS = "wrappers/";

  private DefinitionText() {}

  /** The groups with their services for these purposes. */
  static String of(List<Group> groups, Set<Purpose> purposes) {
    List<String> lines = new ArrayList<>();
    for (Group group : groups) {
      List<String> body = new ArrayList<>();
      if (!group.runners().isEmpty()) {
        body.add("runners " + InfoText.word(String.join(", ", group.runners())));
      }
      if (!group.prefer().isEmpty()) {
        body.add("prefer " + InfoText.word(String.join(", ", group.prefer())));
      }
      Duration failback = group.failback();
      if (failback != null) {
        body.add("failback " + InfoText.word("after " + Translation.duration(failback.toMillis())));
      }
      group.services().stream()
          .filter(service -> purposes.contains(service.purpose()))
          .forEach(service -> body.addAll(service(group, service)));
      lines.addAll(section("group " + group.name(), body));
    }
    return String.join("\n", lines) + "\n";
  }

  /** Where the commands of a service on this node are, from the definition's folder. */
  static String commandsFile(Group group, Service service, String node) {
    boolean shared =
        service.byNode().values().stream().map(Content::commands).distinct().count() == 1;
    return "commands/" + group.name() + "/" + service.name() + (shared ? "" : "." + node) + ".sh";
  }

  /** A key is written once if all nodes agree on it, and otherwise for each node. */
  private static List<String> service(Group group, Service service) {
    Map<String, Map<String, List<String>>> byNode = new LinkedHashMap<>();
    service
        .byNode()
        .forEach((node, content) ->
            byNode.put(node, entries(content, commandsFile(group, service, node))));
    Map<String, List<String>> common = new LinkedHashMap<>(byNode.values().iterator().next());
    byNode.values().forEach(own -> common.entrySet().retainAll(own.entrySet()));
    List<String> body = new ArrayList<>(List.of("priority " + service.purpose().priority()));
    common.values().forEach(body::addAll);
    byNode.forEach((node, own) -> {
      own.keySet().removeAll(common.keySet());
      if (!own.isEmpty()) {
        body.addAll(section("node " + node, own.values().stream().flatMap(List::stream).toList()));
      }
    });
    return section("service " + service.name(), body);
  }

  private static Map<String, List<String>> entries(Content content, String commandsFile) {
    Map<String, List<String>> entries =
        content.settings().stream()
            .collect(
                Collectors.groupingBy(
                    Translation.Setting::key,
                    LinkedHashMap::new,
                    Collectors.mapping(
                        each -> each.key() + " " + InfoText.word(each.value()),
                        Collectors.toList())));
    Wrapper wrapper = content.wrapper();
    if (wrapper != null) {
      String kind = content.secret() ? "secret " : "file ";
      entries.put(Wrapper.COMMANDS, from(kind + Wrapper.COMMANDS, commandsFile));
      entries.put(Wrapper.LIBRARY, from("file " + Wrapper.LIBRARY, WRAPPERS + Wrapper.LIBRARY));
      entries.put("status", from("script status", WRAPPERS + wrapper.resource()));
      for (String action : wrapper.otherActions()) {
        entries.put(action, List.of("link " + action + " { to status }"));
      }
    }
    return entries;
  }

  private static List<String> from(String head, String path) {
    return List.of(head + " { from " + InfoText.word(path) + " }");
  }

  private static List<String> section(String head, List<String> body) {
    List<String> lines = new ArrayList<>(List.of(head + " {"));
    body.forEach(line -> lines.add("  " + line));
    lines.add("}");
    return lines;
  }
}
