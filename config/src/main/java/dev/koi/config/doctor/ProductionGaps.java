package dev.koi.config.doctor;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.DoctorReport.Gap;
import dev.koi.wire.api.ExportRecord;
import dev.koi.wire.api.NodeSetup;
import dev.koi.wire.api.NodeSetup.Installed;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides what a cluster lacks for production, and what closes each gap. A pure function. */
public final class ProductionGaps {

  private static final String BACKUP_TIME = "backup_time 02:00";

  /**
   * What the decision rests on.
   *
   * @param nodes those that have described their set-up
   * @param unknown the names of the others
   * @param level the active feature level
   * @param voters how many electors the cluster has
   * @param drilled the groups whose drills have all passed, and still count
   * @param present what an export would hold now; null if the cluster has no definition
   * @param exported what the latest export holds; null if none is recorded
   */
  public record Facts(
      SortedMap<String, NodeSetup> nodes,
      List<String> unknown,
      int level,
      int voters,
      Set<String> drilled,
      @Nullable ExportRecord present,
      @Nullable ExportRecord exported) {}

  /** A service on one node. */
  private record Placed(String node, NodeSetup setup, Installed service) {}

  private final Facts facts;
  private final SortedMap<String, List<Placed>> groups = new TreeMap<>();

  /** The nodes of a group say the same, which is one gap. */
  private final Set<Gap> gaps = new LinkedHashSet<>();

  /** One section {@code fence} serves all groups. */
  private boolean advisesDevices;

  private ProductionGaps(Facts facts) {
    this.facts = facts;
    for (Map.Entry<String, NodeSetup> node : facts.nodes().entrySet()) {
      for (Installed service : node.getValue().services()) {
        groups
            .computeIfAbsent(service.group(), _ -> new ArrayList<>())
            .add(new Placed(node.getKey(), node.getValue(), service));
      }
    }
  }

  /** The export comes last, because closing any other gap outdates it. */
  public static List<Gap> of(Facts facts) {
    ProductionGaps all = new ProductionGaps(facts);
    all.unknownNodes();
    all.services().forEach(all::backups);
    all.services().forEach(all::reported);
    all.alerts();
    all.groups.forEach(all::drills);
    all.groups.forEach(all::fence);
    all.export();
    return List.copyOf(all.gaps);
  }

  private List<Installed> services() {
    return groups.values().stream().flatMap(List::stream).map(Placed::service).toList();
  }

  private List<String> runners() {
    return groups.values().stream().flatMap(List::stream).map(Placed::node).distinct().toList();
  }

  private void unknownNodes() {
    if (!facts.unknown().isEmpty()) {
      String text = "This list leaves out " + String.join(", ", facts.unknown());
      add("unchecked", null, text, "start or upgrade koinode there", List.of());
    }
  }

  private void backups(Installed service) {
    if (service.backups().equals(Installed.UNSCHEDULED)) {
      addToService("backups", service, "has no schedule for its backups", "", List.of(BACKUP_TIME));
    } else if (service.backups().equals(Installed.NONE) && service.template().equals("mariadb")) {
      addToService(
          "backups",
          service,
          "has no backups",
          "mount a folder that all nodes share (docs/mariadb/backups.md), and ",
          List.of("backup_folder /srv/backup", BACKUP_TIME, "keep_backups 7"));
    } else if (service.backups().equals(Installed.NONE)) {
      List<String> lines = new ArrayList<>(List.of("stanza main", BACKUP_TIME));
      if (facts.level() >= FeatureLevel.DEFAULTS) {
        lines.add("keep_backups 4");
      }
      lines.add("secret pgbackrest.conf { }");
      addToService(
          "backups",
          service,
          "has no backups",
          "name a repository in pgbackrest.conf (docs/postgresql/backups.md), and ",
          lines);
    }
  }

  private void reported(Installed service) {
    for (NodeSetup.Lacking lack : service.lacks()) {
      if (lack.topic().equals(NodeSetup.Lacking.SUSPENSION)) {
        suspension(service, lack.line());
        continue;
      }
      String text =
          switch (lack.topic()) {
            case "tls" -> "offers its clients no TLS";
            case "memory" -> "runs with its program's small default of memory";
            case "retention" -> "has no rule for how long its backups are kept";
            default -> "lacks " + lack.topic();
          };
      addToService(lack.topic(), service, text, "", List.of(lack.line()));
    }
  }

  private void suspension(Installed service, String line) {
    if (facts.level() >= FeatureLevel.WIDER_SUSPENSION
        && failsOver(groups.getOrDefault(service.group(), List.of()))) {
      addToService(
          NodeSetup.Lacking.SUSPENSION,
          service,
          "is stopped by a short disturbance. If its plan accepts the key, koi freezes and resumes"
              + " it instead, but then kills a replaced master without its stop",
          "decline with `suspend false`, or ",
          List.of(line));
    }
  }

  private void alerts() {
    if (!facts.nodes().isEmpty()
        && facts.nodes().values().stream().noneMatch(node -> node.notifies() || node.scraped())) {
      add(
          "alerts",
          null,
          "Nobody is alerted: notify has no receiver, and nothing scrapes the metrics",
          "add this with your URL to %s (docs/how-to/monitoring.md has other ways), and run `koi alert test`"
              .formatted(settingsFile()),
          List.of(
              "notify {",
              "  webhooks \"https://alerts.example.org/koi\"",
              "  own_events_only true",
              "}"));
    }
  }

  private void drills(String group, List<Placed> placed) {
    if (failsOver(placed)
        && placed.getFirst().setup().store()
        && !facts.drilled().contains(group)
        && !any(placed, each -> each.service().drills())) {
      List<Installed> exclusive =
          placed.stream().map(Placed::service).filter(Installed::exclusive).toList();
      Installed service =
          exclusive.stream()
              .filter(each -> !each.backups().equals(Installed.UNSUPPORTED))
              .findFirst()
              .orElse(exclusive.getFirst());
      addToService(
          "drills",
          service,
          "has no drill that proves its failover",
          "",
          List.of("drill_window \"Sun 03:00-05:00\""));
    }
  }

  /** The rows of docs/explanation/classes.md, in their order. */
  private void fence(String group, List<Placed> placed) {
    if (!failsOver(placed) || !any(placed, each -> !has(each, GroupClass.FENCE))) {
      return;
    }
    NodeSetup setup = placed.getFirst().setup();
    boolean canFence = setup.store() && (facts.voters() > 2 || setup.fenceTiebreak());
    boolean virtual = any(placed, each -> each.setup().virtualMachine());
    List<Placed> weak = placed.stream().filter(each -> !has(each, GroupClass.WATCHDOG)).toList();
    String paused =
        "Group "
            + group
            + " runs on virtual machines: a master that is paused and resumed can act"
            + " beside its successor. This does not apply if yours are never paused";
    String disk =
        "Group " + group + " writes to a shared disk, which a node that hangs may corrupt";
    boolean sharesDisk = any(weak, each -> each.service().sharedDisk() != null);
    if (canFence && (sharesDisk || virtual)) {
      add(
          "fence",
          group,
          sharesDisk
              ? disk
              : paused
                  + (facts.level() < FeatureLevel.WIDER_SUSPENSION
                      ? ". Until `koi upgrade finalize`, class fence ends its suspensions"
                      : ""),
          "add this to %s, with your devices (docs/how-to/add-fencing.md)"
              .formatted(settingsFile()),
          fenceLines(group, placed, virtual));
    } else if (sharesDisk) {
      watchdog(group, disk);
    } else if (any(weak, each -> each.service().docker() && !each.setup().reboots())) {
      watchdog(group, "Group " + group + " uses Docker, which can finish a start after a failover");
    } else if (virtual) {
      add(
          "fence",
          group,
          paused,
          "class fence needs three voters with a store, or the tiebreak fence: see"
              + " docs/how-to/pairs.md",
          List.of());
    }
  }

  private void watchdog(String group, String text) {
    add(
        "fence",
        group,
        text,
        "give each node a watchdog device (docs/reference/fencing.md), and add to "
            + settingsFile(),
        List.of("group " + group + " { class watchdog }"));
  }

  private List<String> fenceLines(String group, List<Placed> placed, boolean virtual) {
    List<String> lines = new ArrayList<>();
    if (!advisesDevices && !any(placed, each -> each.setup().fenceDevices())) {
      advisesDevices = true;
      lines.add("fence {");
      lines.add("  defaults {");
      lines.addAll(
          virtual
              ? List.of("    agent fence_virsh", "    ip HYPERVISOR")
              : List.of("    agent fence_ipmilan", "    lanplus 1"));
      lines.addAll(List.of("    username USER", "    password PASSWORD", "  }"));
      for (String node : runners()) {
        lines.add(
            "  node %s { %s }".formatted(node, virtual ? "plug " + node : "ip BMC-OF-" + node));
      }
      lines.add("}");
    }
    lines.add("group " + group + " { class fence }");
    return lines;
  }

  /** Virtual IPs alone have neither data nor secrets that only an export brings back. */
  private void export() {
    ExportRecord present = facts.present();
    ExportRecord exported = facts.exported();
    if (present == null
        || present.equals(exported)
        || services().stream().allMatch(Installed::address)) {
      return;
    }
    String text;
    if (exported == null) {
      text = "No export is recorded, and a recovery from the loss of all nodes needs one";
    } else if (exported.revision() != present.revision()) {
      text =
          "The latest export has revision %d, and the cluster has revision %d"
              .formatted(exported.revision(), present.revision());
    } else {
      text = "The latest export lacks the cluster's present certificate authority";
    }
    add(
        "export",
        null,
        text,
        "run `koi export --encrypted cluster.export`, and keep the file outside the cluster",
        List.of());
  }

  private static boolean failsOver(List<Placed> placed) {
    return any(placed, each -> each.service().exclusive())
        && placed.stream().map(Placed::node).distinct().count() > 1;
  }

  private static boolean has(Placed placed, GroupClass kind) {
    return GroupClass.named(placed.service().groupClass())
        .filter(own -> own.isAtLeast(kind))
        .isPresent();
  }

  private static boolean any(List<Placed> placed, Predicate<Placed> test) {
    return placed.stream().anyMatch(test);
  }

  private String settingsFile() {
    return facts.present() == null ? "koi.conf on each node" : "the definition";
  }

  private void add(
      String check, @Nullable String group, String text, String next, List<String> lines) {
    gaps.add(new Gap(check, group, null, text, next, lines));
  }

  /** A gap of a service, where {@code first} is what to do before the lines are added. */
  private void addToService(
      String check, Installed service, String text, String first, List<String> lines) {
    String name =
        service.group().equals(GroupName.DEFAULT.text())
            ? service.name()
            : service.group() + "/" + service.name();
    String next =
        service.defined()
            ? "add to the service " + name + " in the definition"
            : "add to the service " + name + " in what `koi export --local` prints, and apply that";
    gaps.add(
        new Gap(check, service.group(), service.name(), name + " " + text, first + next, lines));
  }
}
