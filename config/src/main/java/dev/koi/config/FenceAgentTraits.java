package dev.koi.config;

import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the name and the text of a fence agent tell about it. The agent is not asked for its
 * metadata: a program that ignores that request would fence a machine.
 *
 * @param refusal why its success proves nothing; null if it does
 * @param cyclesByDefault whether {@code reboot} uses {@code method cycle} unless told otherwise
 * @param powerTimeout its default of {@code power_timeout}, in seconds
 * @param powerWait its default of {@code power_wait}, in seconds
 */
record FenceAgentTraits(
    @Nullable String refusal, boolean cyclesByDefault, long powerTimeout, long powerWait) {

  /** In {@link #refusals}; an agent's program is an absolute path. */
  static final String COMMAND = "fence.command";

  /** How the refusal of an agent ends that isolates a machine. */
  static final String CUTS_NETWORK =
      " only cuts the network, and succeeds while the machine still runs";

  /** The default of the ClusterLabs library, which koi also assumes of other agents. */
  private static final long USUAL_POWER_TIMEOUT = 20;

  /** An option of fence_azure_arm, which is on with any value. */
  private static final Pattern NETWORK_OPTION = Pattern.compile("(--)?network[-_]fencing");

  private static final Set<String> STORAGE_AGENTS = Set.of("fence_scsi", "fence_mpath");
  private static final int SEARCHED_BYTES = 1 << 20;

  /** The library of the ClusterLabs agents turns the first into the second, in their metadata. */
  private static final Pattern NEEDS_UNFENCING =
      Pattern.compile("(?m)^[^#\\n]*([\"']fabric_fencing[\"']|automatic=\\\\?[\"']1)");

  private static final Pattern CYCLES = defaultOf("method", "\"cycle\"");
  private static final String SECONDS = "(?:[\"']?([0-9]{1,6})|([A-Z_]+))";
  private static final Pattern POWER_TIMEOUT = defaultOf("power_timeout", SECONDS);
  private static final Pattern POWER_WAIT = defaultOf("power_wait", SECONDS);

  private static Pattern defaultOf(String option, String value) {
    return Pattern.compile("all_opt\\[\"" + option + "\"]\\[\"default\"] *= *" + value);
  }

  /** Reads the program. Of one that cannot be read only the name counts. */
  static FenceAgentTraits of(String program) {
    String name = program.substring(program.lastIndexOf('/') + 1);
    String text = read(program);
    String refusal = null;
    if (STORAGE_AGENTS.contains(name) || NEEDS_UNFENCING.matcher(text).find()) {
      refusal =
          name
              + " leaves the machine running and needs unfencing, which koi does only for `agent"
              + " fence_scsi`, so it can succeed without fencing";
    } else if (name.startsWith("fence_heuristics_")) {
      refusal = name + " only tests a condition, and succeeds without fencing";
    } else if (name.equals("fence_evacuate")) {
      refusal = name + " only moves a host's instances, and succeeds without fencing";
    } else if (name.startsWith("fence_aws_vpc")) {
      refusal = name + CUTS_NETWORK;
    }
    return new FenceAgentTraits(
        refusal,
        CYCLES.matcher(text).find(),
        seconds(POWER_TIMEOUT, text, USUAL_POWER_TIMEOUT),
        seconds(POWER_WAIT, text, 0));
  }

  /** By program for the agents, and under {@link #COMMAND} if a word of the command names one. */
  static Map<String, String> refusals(List<String> command, Map<NodeName, FenceAgent> agents) {
    Map<String, String> refusals = new TreeMap<>();
    command.stream()
        .filter(word -> word.matches("(.*/)?fence_\\w+"))
        .flatMap(word -> Stream.ofNullable(of(word).refusal()))
        .findFirst()
        .ifPresent(why -> refusals.put(COMMAND, why));
    for (String program : agents.values().stream().map(FenceAgent::program).distinct().toList()) {
      String why = ScsiFence.isAgent(program) ? ScsiFence.refusal(agents) : of(program).refusal();
      if (why != null) {
        refusals.put(program, why);
      }
    }
    refuseNetworkOption(COMMAND, command, refusals);
    for (FenceAgent agent : agents.values()) {
      refuseNetworkOption(agent.program(), agent.parameters().keySet(), refusals);
    }
    return refusals;
  }

  private static void refuseNetworkOption(
      String key, Collection<String> options, Map<String, String> refusals) {
    if (options.stream().anyMatch(NETWORK_OPTION.asMatchPredicate())) {
      refusals.putIfAbsent(key, "with network-fencing the agent" + CUTS_NETWORK);
    }
  }

  private static String read(String program) {
    try {
      if (!Files.isRegularFile(Path.of(program))) {
        return "";
      }
      try (InputStream in = Files.newInputStream(Path.of(program))) {
        return new String(in.readNBytes(SEARCHED_BYTES), StandardCharsets.ISO_8859_1);
      }
    } catch (IOException | InvalidPathException _) {
      return ""; // FenceChecks reports a program that is missing
    }
  }

  private static long seconds(Pattern option, String text, long otherwise) {
    Matcher found = option.matcher(text);
    if (!found.find()) {
      return otherwise;
    }
    if (found.group(1) != null) {
      return Long.parseLong(found.group(1));
    }
    Matcher constant =
        Pattern.compile(found.group(2) + " *= *[\"']([0-9]{1,6})[\"']").matcher(text);
    return constant.find() ? Long.parseLong(constant.group(1)) : otherwise;
  }
}
