package dev.koi.config;

import dev.koi.config.FenceSections.Parameter;
import dev.koi.config.info.Position;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds fence configurations that would fence the wrong machine, or none. */
final class FenceChecks {

  /** After one of these options a ClusterLabs agent does use the node's name. */
  private static final Set<String> TAKES_THE_NAME = Set.of("-n", "--plug", "-a", "--ip");

  private static final String USE_ANOTHER = "; use an agent that switches the machine off";

  /** For the start of an agent and its login, before the device gets its order. */
  private static final long LOGIN_SECONDS = 2;

  private final Values values;
  private final FenceSections sections;
  private final Problems problems;
  private final Map<NodeName, FenceAgent> agents;

  FenceChecks(Values values, FenceSections sections, Problems problems) {
    this.values = values;
    this.sections = sections;
    this.problems = problems;
    this.agents = sections.agents();
  }

  /** What can be told from the text alone. */
  void checkText() {
    checkCommand();
    checkRefusals();
    checkMixedAgents();
    Map<FenceAgent, NodeName> devices = new HashMap<>();
    sections.nodes().forEach((node, section) -> checkNode(node, section.at(), devices));
    FenceSections.Section defaults = sections.defaults();
    if (defaults != null && sections.nodes().isEmpty()) {
      problems.warning(
          defaults.at(),
          "fence.defaults is not used: add a section node NAME { ... } for each node");
    }
  }

  private void checkMixedAgents() {
    if (agents.values().stream().noneMatch(agent -> ScsiFence.isAgent(agent.program()))) {
      return;
    }
    sections
        .nodes()
        .forEach((node, section) -> {
          FenceAgent agent = agents.get(node);
          if (agent != null && !ScsiFence.isAgent(agent.program())) {
            problems.warning(
                section.at(),
                "fence.node.%s: other nodes have fence_scsi and %s has not, so it can neither"
                        .formatted(node, node)
                    + " write to their disks nor fence them");
          }
        });
  }

  private void checkCommand() {
    List<String> words = FenceSettings.command(values);
    Written written = values.written(FenceSettings.COMMAND);
    if (written == null || words.isEmpty() || TAKES_THE_NAME.contains(words.getLast())) {
      return;
    }
    words.stream()
        .filter(word -> !word.startsWith("-"))
        .map(word -> word.substring(word.lastIndexOf('/') + 1))
        .filter(name -> name.matches("fence_\\w+"))
        .findFirst()
        .ifPresent(name ->
            unproven(
                written.valueAt(),
                "fence.command runs %s: a ClusterLabs agent ignores the node name that koi appends,"
                        .formatted(name)
                    + " fences the same machine whichever node has failed, and exits with 0."
                    + " Write"
                    + " fence { node NAME { agent %s ... } } for each node instead"
                        .formatted(name)));
  }

  private void checkNode(NodeName node, Position at, Map<FenceAgent, NodeName> devices) {
    FenceAgent agent = agents.get(node);
    if (agent == null) {
      problems.error(
          at,
          "fence.node." + node + " has no agent: write `agent NAME` there or in fence.defaults");
      return;
    }
    NodeName same =
        devices.putIfAbsent(new FenceAgent(agent.program(), "off", agent.parameters()), node);
    if (same != null) {
      problems.error(
          at,
          "fence.node.%s has the same agent and parameters as fence.node.%s, so both would fence one machine:"
                  .formatted(node, same)
              + (ScsiFence.isAgent(agent.program())
                  ? " leave `key` out, and koi chooses one for each"
                  : " give each its own ip or plug"));
    }
    FenceAgentTraits traits = FenceAgentTraits.of(agent.program());
    checkTimeout(node, at, agent, traits);
    checkDelay(node, at, agent, traits);
    String method =
        agent.parameters().getOrDefault("method", traits.cyclesByDefault() ? "cycle" : "onoff");
    if (agent.action().equals("reboot") && method.equalsIgnoreCase("cycle")) {
      unproven(
          at,
          "fence.node."
              + node
              + ": with `method cycle`"
              + (agent.parameters().containsKey("method") ? "" : ", which is its default,")
              + " the agent can report success before the machine is off; write `method onoff`");
    }
  }

  /** A leader with a tiebreak renews its leases alone, so only the agent ends them (SAFETY P5). */
  private void unproven(Position at, String text) {
    if (values.get(ClusterSettings.TIEBREAK).kind() == Tiebreak.FENCE) {
      problems.error(at, text);
    } else {
      problems.warning(at, text);
    }
  }

  private void checkTimeout(NodeName node, Position at, FenceAgent agent, FenceAgentTraits traits) {
    if (ScsiFence.isAgent(agent.program())) {
      return; // koi removes the key itself, and waits for no power
    }
    boolean reboots = agent.action().equals("reboot");
    long step = powerTimeout(agent, traits) + seconds(agent, "power_wait", traits.powerWait());
    long waits = seconds(agent, "delay", 0) + (reboots ? 2 : 1) * step;
    Duration timeout = values.get(FenceSettings.TIMEOUT);
    if (waits >= timeout.toSeconds()) {
      problems.warning(
          at,
          ("fence.node.%s: the agent may wait %ds for the machine to go %s, and koi kills it after"
                  + " %s; write fence { timeout %ds }, or a shorter power_timeout")
              .formatted(
                  node,
                  waits,
                  reboots ? "off and on" : "off",
                  Durations.text(timeout),
                  Math.min(waits + 30, 600)));
    }
  }

  private void checkDelay(NodeName node, Position at, FenceAgent agent, FenceAgentTraits traits) {
    long needed =
        LOGIN_SECONDS
            + seconds(agent, "delay", 0)
            + powerTimeout(agent, traits)
            + seconds(agent, "power_wait", 0);
    Duration delay = values.get(FenceSettings.DELAY);
    if (values.get(ClusterSettings.TIEBREAK).kind() == Tiebreak.FENCE
        && needed > delay.toSeconds()) {
      problems.warning(
          at,
          ("fence.node.%s: the agent may need %ds to cut the power, and fence.delay is %s, so a"
               + " network partition can switch both machines off; write fence { delay %ds }, or a"
               + " shorter power_timeout if the device is faster")
              .formatted(node, needed, Durations.text(delay), Math.min(needed, 600)));
    }
  }

  /** With 0 an agent waits without a limit, which says nothing about the speed of its device. */
  private static long powerTimeout(FenceAgent agent, FenceAgentTraits traits) {
    long written = seconds(agent, "power_timeout", 0);
    return written == 0 ? traits.powerTimeout() : written;
  }

  private static long seconds(FenceAgent agent, String parameter, long otherwise) {
    String text =
        agent
            .parameters()
            .getOrDefault(
                parameter, agent.parameters().getOrDefault(parameter.replace('_', '-'), ""));
    return text.matches("[0-9]{1,6}") ? Long.parseLong(text) : otherwise;
  }

  /** No errors, because a file that an earlier release accepted must still start. */
  private void checkRefusals() {
    List<String> command = FenceSettings.command(values);
    Map<String, String> refusals = FenceAgentTraits.refusals(command, agents);
    Written written = values.written(FenceSettings.COMMAND);
    String ofCommand = refusals.get(FenceAgentTraits.COMMAND);
    if (written != null && ofCommand != null) {
      refuse(written.valueAt(), "fence.command", ofCommand, USE_ANOTHER);
    }
    sections
        .nodes()
        .forEach((node, section) -> {
          FenceAgent agent = agents.get(node);
          String why = agent == null ? null : refusals.get(agent.program());
          if (agent != null && why != null) {
            String advice = ScsiFence.isAgent(agent.program()) ? "" : USE_ANOTHER;
            refuse(section.at(), "fence.node." + node, why, advice);
          }
        });
  }

  private void refuse(Position at, String key, String why, String advice) {
    problems.warning(
        at,
        "%s: %s. koi does not run it, and a failover waits for `koi confirm-dead`%s"
            .formatted(key, why, advice),
        Suspicion.SLIP);
  }

  /**
   * Under class fence. An elector without an agent may be one that runs no services, so this only
   * warns.
   */
  void checkCoverage(Position at) {
    if (agents.isEmpty() || !FenceSettings.command(values).isEmpty()) {
      return;
    }
    PeersFile peers = values.peers();
    for (NodeName node : peers == null ? values.get(ClusterSettings.ELECTORS) : peers.electors()) {
      if (!sections.nodes().containsKey(node)) {
        problems.warning(
            at,
            "%s has no fence agent: if it fails as master, failover waits for `koi confirm-dead`."
                    .formatted(node)
                + " Unless it has `runner false`, add fence { node %s { ... } }".formatted(node));
      }
    }
  }

  /**
   * What depends on this machine. Warnings only: a file is often checked elsewhere than it is used.
   *
   * @param open which files everyone on this machine may read
   * @param self null if this node's name is not known
   */
  void checkMachine(Predicate<String> open, @Nullable NodeName self) {
    FenceAgent own = self == null ? null : agents.get(self);
    FenceSections.Section section = self == null ? null : sections.nodes().get(self);
    if (own != null && section != null && ScsiFence.isAgent(own.program())) {
      checkDisks(new ScsiFence(own), section.at());
    }
    Set<String> programs = new HashSet<>();
    Set<String> files = new HashSet<>();
    Written command = values.written(FenceSettings.COMMAND);
    List<String> words = FenceSettings.command(values);
    if (command != null && !words.isEmpty() && words.getFirst().startsWith("/")) {
      checkProgram(words.getFirst(), command.valueAt());
    }
    for (Map.Entry<NodeName, FenceSections.Section> node : sections.nodes().entrySet()) {
      FenceAgent agent = agents.get(node.getKey());
      for (Map.Entry<String, Parameter> each : sections.effective(node.getValue()).entrySet()) {
        Position at = each.getValue().at();
        if (agent != null
            && !ScsiFence.isAgent(agent.program())
            && each.getKey().equals(FenceSections.AGENT)
            && programs.add(agent.program())) {
          checkProgram(agent.program(), at);
        } else if (FenceAgent.isSecret(each.getKey())
            && files.add(at.file())
            && open.test(at.file())) {
          problems.warning(
              at,
              "the fence parameter %s can be read by everyone on this machine: chmod o= %s"
                  .formatted(each.getKey(), at.file()));
        }
      }
    }
  }

  /** A reload refuses what is missing. A start does not, since a disk may be connected later. */
  private void checkDisks(ScsiFence fence, Position at) {
    requireProgram(fence.tool(), "sg3-utils", at);
    requireProgram(fence.agent().program(), "fence-agents (Debian 13: fence-agents-scsi)", at);
    for (String device : fence.devices()) {
      if (device.matches("/dev/sd[a-z]+[0-9]*")) {
        problems.warning(
            at,
            "the fence device %s may be another disk after a reboot: use its name in /dev/disk/by-id"
                .formatted(device));
      } else if (!new File(device).exists()) {
        problems.warning(
            at,
            "the fence device %s does not exist on this machine: connect the disk, or correct `devices`"
                .formatted(device),
            Suspicion.POSSIBLE);
      } else if (isOtherDevice(device)) {
        problems.warning(
            at,
            "the fence device %s is no SCSI disk: name the shared disk itself, and not a device of"
                    .formatted(device)
                + " LVM, multipath, NVMe or virtio-blk",
            Suspicion.POSSIBLE);
      }
    }
  }

  private static boolean isOtherDevice(String device) {
    try {
      String real = Path.of(device).toRealPath().toString();
      return real.startsWith("/dev/") && !real.matches("/dev/(sd[a-z]+[0-9]*|sg[0-9]+)");
    } catch (IOException _) {
      return false; // it has just gone, which the registration reports
    }
  }

  private void requireProgram(String program, String source, Position at) {
    if (!isExecutable(program)) {
      problems.warning(
          at,
          "this node cannot register with the disk: %s is missing; install %s"
              .formatted(program, source),
          Suspicion.POSSIBLE);
    }
  }

  private void checkProgram(String program, Position at) {
    if (values.get(NodeSettings.ELECTOR) && !isExecutable(program)) {
      problems.warning(
          at,
          "the fence agent "
              + program
              + " is missing or not executable, so this node cannot fence with it:"
              + " install it on every elector");
    }
  }

  private static boolean isExecutable(String program) {
    try {
      Path path = Path.of(program);
      return Files.isRegularFile(path) && Files.isExecutable(path);
    } catch (InvalidPathException _) {
      return false;
    }
  }
}
