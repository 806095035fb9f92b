package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Group;
import dev.koi.cli.keepalived.Translation.Purpose;
import dev.koi.cli.keepalived.Translation.Service;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiPredicate;

/** Reads the files of all nodes, and joins what they say about the same instances. */
public final class Translator {

  private final List<NodeFile> nodes;
  private final Findings findings = new Findings();

  /** Each is one group, as each of its nodes has it. */
  private final List<List<NodeGroup>> matched = new ArrayList<>();

  private final Set<String> names = new HashSet<>(Set.of("default"));

  private Translator(List<NodeFile> nodes) {
    this.nodes = nodes;
  }

  /** It reads the files, and neither writes nor runs anything. */
  public static Translation translate(List<NodeFile> nodes) throws ImportException {
    return new Translator(nodes).translate();
  }

  private Translation translate() throws ImportException {
    List<Statement> files = new ArrayList<>();
    for (NodeFile node : nodes) {
      Statement file =
          Parser.parse(node.file().toString(), new Preprocessor(node, findings).read());
      files.add(file);
      List<NodeGroup> own = new NodeConfig(node.node(), file, findings).groups();
      if (own.isEmpty()) {
        throw new ImportException(
            node.file() + " has no vrrp_instance, which is the only thing that koi replaces");
      }
      match(own);
    }
    checkAddresses();
    List<Group> groups = matched.stream().map(this::group).toList();
    files.forEach(file -> findings.sweep(file.children()));
    return new Translation(nodes, groups, findings.all());
  }

  private void match(List<NodeGroup> own) {
    List<NodeGroup> left = new ArrayList<>(own);
    left.removeIf(each -> join(each, NodeGroup::sharesAddressWith));
    left.removeIf(each -> join(each, (a, b) -> a.hasRouterIdsOf(b) && a.name().equals(b.name())));
    left.removeIf(each ->
        join(
            each,
            (a, b) -> a.hasRouterIdsOf(b) && a.addresses().isEmpty() == b.addresses().isEmpty()));
    left.forEach(each -> matched.add(new ArrayList<>(List.of(each))));
  }

  private boolean join(NodeGroup group, BiPredicate<NodeGroup, NodeGroup> same) {
    for (List<NodeGroup> others : matched) {
      if (others.stream().noneMatch(other -> other.node().equals(group.node()))
          && others.stream().anyMatch(other -> same.test(group, other))) {
        return others.add(group);
      }
    }
    return false;
  }

  private void checkAddresses() throws ImportException {
    Map<String, Statement> earlier = new HashMap<>();
    for (List<NodeGroup> group : matched) {
      Map<String, Statement> own = new LinkedHashMap<>();
      group.forEach(node -> own.putAll(node.addresses()));
      for (Map.Entry<String, Statement> address : own.entrySet()) {
        Statement other = earlier.put(address.getKey(), address.getValue());
        if (other != null) {
          throw address
              .getValue()
              .error(
                  "the address is also at %s, which does not move together with it; koi keeps an"
                          .formatted(other.place())
                      + " address in one group, so give all nodes the same sync groups");
        }
      }
    }
  }

  private Group group(List<NodeGroup> members) {
    String base = Names.legal(members.getFirst().name(), "vrrp-");
    String name = base;
    int number = 1;
    while (!names.add(name)) {
      name = base + "-" + ++number;
    }
    List<String> runners =
        nodes.size() == 1 ? List.of() : members.stream().map(NodeGroup::node).toList();
    for (NodeGroup member : members) {
      findings.translated(member.block(), "group " + name);
      for (Instance instance : member.instances()) {
        findings.translated(instance.block(), "group " + name);
        checkPeers(instance, runners);
      }
      if (members.size() < nodes.size()) {
        findings.different(
            member.block(),
            "other nodes lack it, so it runs only on " + String.join(", ", runners));
      }
    }
    Preference preference = Preference.of(members, findings);
    List<Service> services =
        members.stream()
            .flatMap(member -> member.services().keySet().stream())
            .distinct()
            .map(service -> service(service, members))
            .toList();
    return new Group(name, runners, preference.prefer(), preference.failback(), services);
  }

  private void checkPeers(Instance instance, List<String> runners) {
    Statement list = instance.block().last("unicast_peer");
    if (list != null && !runners.isEmpty() && list.children().size() >= runners.size()) {
      findings.different(
          list,
          "it lists as many peers as there are files, or more; a node without a file runs nothing");
    }
  }

  private Service service(String name, List<NodeGroup> members) {
    SequencedMap<String, Content> byNode = new LinkedHashMap<>();
    for (NodeGroup member : members) {
      byNode.put(member.node(), member.services().getOrDefault(name, Content.IDLE));
      if (name.equals(Names.ADDRESS)
          && !member.addresses().keySet().equals(members.getFirst().addresses().keySet())) {
        findings.different(
            member.block(),
            "its addresses are not those of %s; each node adds its own"
                .formatted(members.getFirst().node()));
      }
    }
    Purpose purpose =
        switch (name) {
          case Names.ADDRESS -> Purpose.ADDRESS;
          case Names.NOTIFY -> Purpose.NOTIFY;
          default -> Purpose.CHECK;
        };
    return new Service(name, purpose, byNode);
  }
}
