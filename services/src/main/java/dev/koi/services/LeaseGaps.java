package dev.koi.services;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.config.ScsiFence;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.ImpliedLeftovers;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a cut cannot end within the lease, so that a node that is cut off may still have it
 * when another is promoted (docs/reference/fencing.md, "What outlives a kill"). The methods block.
 */
public final class LeaseGaps {

  private static final String RESET = "give the group class watchdog or fence";

  /** Agents of the provider heartbeat whose resource is only the processes that they start. */
  private static final Set<String> PROCESS_AGENTS =
      Set.of(
          "anything",
          "apache",
          "Delay",
          "Dummy",
          "named",
          "nginx",
          "rsyncd",
          "slapd",
          "Squid",
          "tomcat");

  private static final Pattern CONTAINER_CLIENT =
      Pattern.compile("(?<![\\w.-])(docker|docker-compose|podman|nerdctl|ctr)(?=\\s)");

  /** Podman keeps such a container in the unit's cgroup. The last value of the option counts. */
  private static final Pattern IN_UNIT =
      Pattern.compile("/podman run .*--cgroups[= ]split (?!.*--cgroups[= ])");

  /** With these Podman starts a container again, also from outside the unit. */
  private static final Pattern PODMAN_RESTARTS =
      Pattern.compile(" --restart[= ](?!no |never )| --health-on-failure[= ]restart ");

  private final GroupName group;
  private final List<Leftover> ofGroup;

  /** Whether a machine that cannot confirm its demotion is reset before the next promotion. */
  private final boolean resets;

  /** Whether it loses the shared disks instead, and keeps running. */
  private final boolean losesDisks;

  /** Null unless it loses them. */
  private final @Nullable FencedDisks fencedDisks;

  /** What would close a gap. */
  private final String remedy;

  private final GroupClass kind;
  private final boolean hasStore;
  private final Systemctl systemctl;

  /** Runs a command of systemctl or LVM. */
  interface Systemctl {
    CommandOutput run(List<String> command) throws IOException;
  }

  public LeaseGaps(Configuration configuration, GroupName group) {
    this(configuration, group, command -> CommandOutput.of(command, Map.of()));
  }

  LeaseGaps(Configuration configuration, GroupName group, Systemctl systemctl) {
    this.systemctl = systemctl;
    GroupConfig section = configuration.groups().sections().get(group);
    this.kind = (section == null ? configuration.time().lease() : section.lease()).kind();
    Configuration.Guards guards = configuration.node().guards();
    this.group = group;
    this.hasStore = configuration.cluster().hasStore();
    this.ofGroup = section == null ? guards.leftovers() : section.leftovers();
    Configuration.Fence fence = configuration.fence();
    this.losesDisks = kind == GroupClass.FENCE && configuration.fencesDisks();
    this.fencedDisks = losesDisks && fence != null ? fencedDisks(fence, systemctl) : null;
    this.resets =
        kind == GroupClass.WATCHDOG || (kind == GroupClass.FENCE && !losesDisks) || guards.reboot();
    this.remedy = losesDisks ? "use a fence agent that switches the machine off" : RESET;
  }

  /** All nodes of the section have the same devices. */
  private static @Nullable FencedDisks fencedDisks(Configuration.Fence fence, Systemctl programs) {
    for (NodeName node : fence.agents().keySet()) {
      ScsiFence disk = fence.disk(node);
      if (disk != null) {
        return new FencedDisks(disk.devices(), Path.of("/sys/class/block"), programs);
      }
    }
    return null;
  }

  /** For the leftovers that koi.conf names: a sentence for each gap, with what would close it. */
  public List<String> ofGroup() {
    return ofGroup.stream()
        .flatMap(each -> ofLeftover(each, false))
        .map(gap -> "group " + group + ": " + gap)
        .toList();
  }

  /**
   * The same for one service.
   *
   * @param promotable whether its OCF agent offers promote and demote
   * @param sharedDisk see {@link SharedDisks}
   */
  public List<String> ofService(
      String name, ServiceOptions options, boolean promotable, @Nullable String sharedDisk) {
    // node.last_resort does not help here, because it needs guards that still run.
    if (sharedDisk != null && !protectsSharedDisks()) {
      return List.of("service " + name + " of " + group + ": " + ofSharedDisk(sharedDisk));
    }
    List<Leftover> leftovers = new ArrayList<>(options.leftovers());
    List<String> gaps = new ArrayList<>();
    String unfenced =
        fencedDisks == null || sharedDisk == null ? null : fencedDisks.gap(sharedDisk);
    if (unfenced != null) {
      gaps.add(unfenced);
    }
    boolean onMaster = options.role() == null || options.role() == ServiceRole.MASTER;
    boolean namesContainers =
        leftovers.stream().anyMatch(leftover -> leftover.kind() == Leftover.Kind.DOCKER);
    switch (options.type()) {
      case ServiceType.Systemd systemd when onMaster ->
          leftovers.add(Leftover.named(systemd.unit()));
      case ServiceType.Run run
          when onMaster && !namesContainers && runsContainer(String.join(" ", run.command())) ->
          gaps.add(
              "killing its command does not end the container; use the template container, or with"
                  + " Docker name the container with `leftover docker/NAME`");
      case ServiceType.Ocf ocf
          when onMaster || (promotable && options.role() == ServiceRole.ANY) -> {
        ImpliedLeftovers.of(options).stream().limit(1).forEach(leftovers::add);
        boolean processes =
            ocf.provider().equals("heartbeat") && PROCESS_AGENTS.contains(ocf.agent());
        if (leftovers.isEmpty() && !processes && !resets) {
          gaps.add(
              ("only the agent %s:%s can undo what it has set up, and a cut may end it first; name"
                      + " its address, mount or unit with `leftover`, or %s")
                  .formatted(ocf.provider(), ocf.agent(), remedy));
        }
      }
      case ServiceType.Scripts _, ServiceType.Vip _, ServiceType.Link _, ServiceType.Run _ -> {}
      case ServiceType.Systemd _, ServiceType.Ocf _ -> {}
    }
    String volumes = options.environment().get("VOLUME_GROUP");
    if (volumes != null && leftovers.remove(Leftover.named("/dev/" + volumes))) {
      lateWrites("deactivating the volume group " + volumes).forEach(gaps::add);
    }
    leftovers.stream()
        .distinct()
        .flatMap(each -> ofLeftover(each, namesContainers))
        .forEach(gaps::add);
    return gaps.stream().map(gap -> "service " + name + " of " + group + ": " + gap).toList();
  }

  /** Whether the group's class keeps a machine that hangs from writing later. */
  public boolean protectsSharedDisks() {
    return kind == GroupClass.WATCHDOG || kind == GroupClass.FENCE;
  }

  /** Says what can happen to the disk if it does not, and what helps. */
  public String ofSharedDisk(String disk) {
    return ("class %s cannot protect a shared disk, and a node that hangs may corrupt %s; write"
            + " `group %s { class watchdog }` for every node%s (see docs/reference/fencing.md)")
        .formatted(kind.word(), disk, group, hasStore ? ", or class fence with a fence agent" : "");
  }

  private Stream<String> ofLeftover(Leftover leftover, boolean namesContainers) {
    return switch (leftover.kind()) {
      case ADDRESS, ROUTE -> Stream.empty();
      case MOUNT -> lateWrites("unmounting " + leftover);
      case UNIT -> ofUnit(leftover.name(), namesContainers, new HashSet<>());
      case DOCKER ->
          withoutReset(
              ("koi kills the containers of %s, but a Docker that hangs during a start can finish"
                      + " it after a failover")
                  .formatted(leftover));
    };
  }

  /** The gaps of the unit, and of those that are PartOf= it and not yet among {@code seen}. */
  private Stream<String> ofUnit(String unit, boolean namesContainers, Set<String> seen) {
    if (!seen.add(unit)) {
      return Stream.empty();
    }
    if (unit.matches(".*\\.(mount|automount|swap)")) {
      return lateWrites("stopping " + unit);
    }
    Map<String, String> shown;
    try {
      shown = show(unit, "Type,ExecStart,ExecStop,ConsistsOf");
    } catch (IOException e) {
      return withoutReset("systemctl does not tell how " + unit + " ends (" + e.getMessage() + ")");
    }
    List<String> gaps = new ArrayList<>(ofProperties(unit, shown, namesContainers).toList());
    for (String part : shown.getOrDefault("ConsistsOf", "").split(" ", -1)) {
      if (!part.isEmpty()) {
        // systemctl puts a name with a backslash in double quotes, and doubles the backslash.
        ofUnit(part.replace("\"", "").replace("\\\\", "\\"), namesContainers, seen)
            .forEach(gaps::add);
      }
    }
    return gaps.stream();
  }

  private Map<String, String> show(String unit, String properties) throws IOException {
    CommandOutput output =
        systemctl.run(List.of("systemctl", "show", "--property=" + properties, "--", unit));
    if (output.exitCode() != 0) {
      throw new IOException(output.cause());
    }
    Map<String, String> shown = new HashMap<>();
    for (String line : output.out().lines().filter(each -> each.contains("=")).toList()) {
      String[] parts = line.split("=", 2);
      shown.merge(parts[0], parts[1], String::concat);
    }
    return shown;
  }

  private Stream<String> ofProperties(
      String unit, Map<String, String> shown, boolean namesContainers) {
    if (unit.endsWith(".target") && shown.getOrDefault("ConsistsOf", "").isBlank()) {
      return Stream.of(
          "stopping " + unit + " stops no service; write PartOf=" + unit + " in their units");
    }
    String start = shown.getOrDefault("ExecStart", "");
    if (IN_UNIT.matcher(start).find()) {
      return PODMAN_RESTARTS.matcher(start).find()
          ? Stream.of(
              ("Podman may start the container of %s without koi; remove its --restart or"
                      + " HealthOnFailure=restart")
                  .formatted(unit))
          : Stream.empty();
    }
    Matcher client = CONTAINER_CLIENT.matcher(start + shown.getOrDefault("ExecStop", ""));
    if (client.find()) {
      // No class helps: the unit can stop without its container, and then no machine is reset.
      String gap = unit + " runs a container, which koi cannot kill; ";
      if (!client.group().startsWith("docker")) {
        return Stream.of(gap + "use the template container, or a Quadlet with its default cgroups");
      }
      // The leftover has a sentence of its own.
      return namesContainers
          ? Stream.empty()
          : Stream.of(gap + "name it or its Compose project with `leftover docker/NAME`");
    }
    boolean undoneByCommand =
        "oneshot".equals(shown.get("Type")) && !shown.getOrDefault("ExecStop", "").isBlank();
    return undoneByCommand
        ? withoutReset(
            "only its ExecStop= undoes what " + unit + " has set up, and can outlast the lease")
        : Stream.empty();
  }

  private static boolean runsContainer(String command) {
    return CONTAINER_CLIENT.matcher(command).find();
  }

  private Stream<String> withoutReset(String gap) {
    return resets ? Stream.empty() : Stream.of(gap + "; " + remedy);
  }

  private Stream<String> lateWrites(String what) {
    return losesDisks
        ? Stream.empty()
        : withoutReset(what + " writes to its disk, and can outlast the lease");
  }
}
