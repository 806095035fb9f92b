package dev.koi.node.controller;

import dev.koi.core.name.NodeName;
import dev.koi.node.port.Scripts;
import dev.koi.wire.config.Configuration;
import dev.koi.wire.config.FenceAgent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the process that fences one node: its ClusterLabs agent, or else {@code fence.command}.
 */
final class FenceLaunch {

  /**
   * Runs the agent ($0) without arguments, because with any it would not read its standard input,
   * and exits with the agent's code. Parameters come through the environment, which only this user
   * can read, and only shell builtins touch them. Agents print the lines that they do not
   * understand, and in verbose mode their commands, so each line of output is cut where a secret
   * begins.
   */
  private static final String WRAPPER =
      """
      koi_input=$KOI_FENCE_INPUT koi_secrets=$KOI_FENCE_SECRETS
      unset KOI_FENCE_INPUT KOI_FENCE_SECRETS
      set -f
      IFS='
      '
      hide() {
        while read -r line || [ -n "$line" ]; do
          for secret in $koi_secrets; do
            case $line in *"$secret"*) line="${line%%"$secret"*}(hidden)" ;; esac
          done
          printf '%s\\n' "$line"
        done
      }
      exec 3>&1
      code=$({ { printf %s "$koi_input" | "$0" 2>&1 3>&- 4>&-; echo $? >&4; } | hide >&3; } 4>&1)
      exit "${code:-1}"
      """;

  private FenceLaunch() {}

  /** For a node that {@code fence} covers. */
  static Scripts.Launch of(
      long id, Configuration.Fence fence, NodeName node, Map<String, String> variables) {
    FenceAgent agent = fence.agents().get(node);
    Map<String, String> environment = new HashMap<>(variables);
    List<String> command;
    if (agent == null) {
      command = new ArrayList<>(fence.command());
      command.add(node.text());
    } else {
      command = List.of("/bin/sh", "-c", WRAPPER, agent.program());
      environment.put("KOI_FENCE_INPUT", agent.input());
      environment.put("KOI_FENCE_SECRETS", String.join("\n", agent.secrets()));
    }
    return Scripts.Launch.ofNoGroup(id, command, environment, "fence " + node);
  }

  /** For the log: without arguments and parameters, which may be passwords. */
  static String describe(Configuration.Fence fence, NodeName node) {
    FenceAgent agent = fence.agents().get(node);
    return agent == null
        ? fence.command().getFirst()
        : agent.program() + ", action " + agent.action();
  }
}
