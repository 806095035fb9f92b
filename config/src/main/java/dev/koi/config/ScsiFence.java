package dev.koi.config;

import dev.koi.core.name.NodeName;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The settings of one node whose agent is {@code fence_scsi}. */
public record ScsiFence(FenceAgent agent) {

  static final String KEY = "key";
  static final String DEVICES = "devices";

  private static final String AGENT = "fence_scsi";

  static boolean isAgent(String program) {
    return program.endsWith("/" + AGENT);
  }

  /** The key of a node that is given none. It must never change: nodes compute each other's. */
  static String derivedKey(NodeName node) {
    try {
      byte[] name = ("koi " + node.text()).getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(name), 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** As sg_persist prints it, which is how fence_scsi looks for it. */
  public String key() {
    String written = agent.parameters().getOrDefault(KEY, "");
    return written.toLowerCase(Locale.ROOT).replaceFirst("^(0x)?0*", "");
  }

  public List<String> devices() {
    return Arrays.stream(agent.parameters().getOrDefault(DEVICES, "").split("[,\\s]+", -1))
        .filter(device -> !device.isEmpty())
        .distinct()
        .toList();
  }

  /** The path of sg_persist; the agent takes its parameter in either spelling. */
  public String tool() {
    Map<String, String> parameters = agent.parameters();
    return parameters.getOrDefault(
        "sg_persist_path", parameters.getOrDefault("sg_persist-path", "/usr/bin/sg_persist"));
  }

  /** The agent's standard input for a registration. koi sets APTPL itself where it is supported. */
  public String registration() {
    Map<String, String> parameters = new LinkedHashMap<>(agent.parameters());
    parameters.remove("aptpl");
    parameters.put(KEY, key());
    parameters.put(DEVICES, String.join(",", devices()));
    return new FenceAgent(agent.program(), "on", parameters).input();
  }

  /** Why koi cannot fence with these settings; null if it can, or no node has this agent. */
  static @Nullable String refusal(Map<NodeName, FenceAgent> agents) {
    Map<String, NodeName> keys = new HashMap<>();
    Set<String> shared = null;
    for (Map.Entry<NodeName, FenceAgent> node : new TreeMap<>(agents).entrySet()) {
      if (!isAgent(node.getValue().program())) {
        continue;
      }
      ScsiFence fence = new ScsiFence(node.getValue());
      String mistake = fence.mistake();
      if (mistake != null) {
        return AGENT + " of " + node.getKey() + " " + mistake;
      }
      NodeName same = keys.putIfAbsent(fence.key(), node.getKey());
      if (same != null) {
        return "%s has the same key for %s and %s; leave `key` out, and koi chooses one for each"
            .formatted(AGENT, same, node.getKey());
      }
      if (shared != null && !shared.equals(Set.copyOf(fence.devices()))) {
        return "%s has other devices for %s than for the rest; write them once, in fence.defaults"
            .formatted(AGENT, node.getKey());
      }
      shared = Set.copyOf(fence.devices());
    }
    return null;
  }

  private @Nullable String mistake() {
    if (devices().isEmpty() || !devices().stream().allMatch(device -> device.startsWith("/"))) {
      return "needs the paths of the shared disks; write `devices /dev/disk/by-id/NAME`";
    }
    if (!key().matches("[0-9a-f]{1,16}")) {
      return "needs a key of at most 16 hexadecimal digits that is not 0; leave `key` out, and koi"
          + " chooses one";
    }
    if (!agent.action().equals("off")) {
      return "cannot reboot a machine; leave `action` out";
    }
    return tool().startsWith("/") ? null : "needs an absolute path in sg_persist_path";
  }
}
