package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Tracking.Weights;
import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.UserCommand.Account;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Translates the file of one node into what moves together there. */
final class NodeConfig {

  private static final Set<String> DEFINITIONS =
      Set.of("vrrp_script", "vrrp_track_process", "track_file", "vrrp_track_file");

  private final String node;
  private final Statement file;
  private final Findings findings;

  NodeConfig(String node, Statement file, Findings findings) {
    this.node = node;
    this.file = file;
    this.findings = findings;
  }

  List<NodeGroup> groups() throws ImportException {
    Keywords.check(file, findings);
    for (Statement globals : file.all("global_defs")) {
      findings.translated(globals, "see its lines");
      for (Statement user : globals.all("script_user")) {
        findings.translated(user, "the user of the scripts below it");
      }
    }
    Map<String, Instance> free = instances();
    List<NodeGroup> groups = new ArrayList<>();
    for (Statement block : file.all("vrrp_sync_group")) {
      List<Instance> members = members(block, free);
      if (members.isEmpty()) {
        findings.notTranslated(block, "it has no instance, so keepalived ignores it too");
      } else {
        groups.add(group(block, members));
      }
    }
    for (Instance instance : free.values()) {
      groups.add(group(instance.block(), List.of(instance)));
    }
    for (Statement definition : file.children()) {
      if (DEFINITIONS.contains(definition.keyword()) && !findings.isHandled(definition)) {
        findings.notTranslated(definition, "no instance tracks it");
      }
    }
    return groups;
  }

  private Map<String, Instance> instances() throws ImportException {
    Map<String, Instance> instances = new LinkedHashMap<>();
    Map<List<Object>, Instance> byIdentity = new HashMap<>();
    for (Statement block : file.all("vrrp_instance")) {
      Instance instance = Instance.read(block, file, findings);
      Instance same = instances.putIfAbsent(instance.name(), instance);
      if (same != null) {
        throw block.error("the instance at " + same.block().place() + " has the same name");
      }
      same = byIdentity.putIfAbsent(identity(instance), instance);
      if (same != null) {
        throw block.error(
            "the instance at %s has the same virtual_router_id on this interface"
                .formatted(same.block().place()));
      }
    }
    return instances;
  }

  /** What VRRP tells instances apart by. */
  private static List<Object> identity(Instance instance) {
    Statement block = instance.block();
    return List.of(
        instance.routerId(),
        String.valueOf(instance.device()),
        block.entries("virtual_ipaddress").stream().anyMatch(each -> each.keyword().contains(":")),
        block.entries("unicast_peer").stream().map(Statement::keyword).sorted().toList(),
        block.all("unicast_src_ip").stream().map(Statement::words).toList(),
        block.all("mcast_dst_ip").stream().map(Statement::words).toList());
  }

  /** Takes them out of {@code free}. */
  private List<Instance> members(Statement block, Map<String, Instance> free) {
    List<Instance> members = new ArrayList<>();
    for (Statement entry : block.entries("group")) {
      for (String name : entry.words()) {
        Instance member = free.remove(name);
        if (member == null) {
          findings.notTranslated(
              entry,
              name + " is no instance or is in a group already, so keepalived ignores it too");
        } else {
          members.add(member);
          findings.translated(entry, "these move together");
        }
      }
    }
    return members;
  }

  /** For scripts in this block that name no user: that of the last script_user above it. */
  private Account usualAccount(Statement block) {
    return file.children().stream()
        .takeWhile(each -> !each.equals(block))
        .flatMap(each -> each.all("script_user").stream())
        .reduce((_, later) -> later)
        .map(user -> Account.of(user.words().subList(1, user.words().size())))
        .orElse(Account.DEFAULT);
  }

  private NodeGroup group(Statement block, List<Instance> instances) throws ImportException {
    Addresses addresses = new Addresses(instances, findings);
    Tracking tracking = new Tracking(file, new Checks(this::usualAccount, findings), findings);
    Notifications notifications = new Notifications(this::usualAccount, findings);
    boolean sync = block.keyword().equals("vrrp_sync_group");
    boolean weights =
        !sync || block.has("sync_group_tracking_weight") || block.has("global_tracking");
    for (Instance instance : instances) {
      Statement own = instance.block();
      boolean owner = instance.priority() == Instance.OWNER_PRIORITY;
      tracking.add(
          own, !weights ? Weights.IN_SYNC_GROUP : owner ? Weights.OF_OWNER : Weights.COUNT);
      notifications.add(own, "INSTANCE", instance.priority());
      watchOwnLink(instance, tracking, addresses);
    }
    if (sync) {
      boolean owner =
          instances.stream().anyMatch(each -> each.priority() == Instance.OWNER_PRIORITY);
      tracking.add(block, owner ? Weights.CLEARED : Weights.COUNT);
      notifications.add(block, "GROUP", 0);
      for (String keyword : List.of("group", "sync_group_tracking_weight", "global_tracking")) {
        block.all(keyword).forEach(each -> findings.translated(each, "one group"));
      }
    }
    Map<String, Content> services = tracking.services(addresses.devices());
    Content vip = addresses.content();
    if (vip != null) {
      services.put(Names.ADDRESS, vip);
    }
    Content notify = notifications.content();
    if (notify != null) {
      services.put(Names.NOTIFY, notify);
    }
    return new NodeGroup(
        node,
        block.word(1),
        block,
        instances,
        addresses.addresses(),
        services,
        tracking.weighted(),
        tracking.bonus());
  }

  private void watchOwnLink(Instance instance, Tracking tracking, Addresses addresses) {
    Statement block = instance.block();
    String device = instance.device();
    block.all("interface").forEach(each -> findings.translated(each, "the default for addresses"));
    if (device != null && !block.has("dont_track_primary")) {
      tracking.requireLink(device);
    }
    for (Statement each : block.all("dont_track_primary")) {
      if (device != null && addresses.devices().contains(device)) {
        findings.different(each, "koi moves the group when the link of an address goes down");
      } else {
        findings.translated(each, "the link is not checked");
      }
    }
  }
}
