package dev.koi.node.controller;

import dev.koi.config.Configuration;
import dev.koi.config.FenceAgent;
import dev.koi.core.name.NodeName;
import dev.koi.node.port.Scripts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Builds the process that fences one node, with its ClusterLabs agent or else {@code
 * fence.command}, and the one that tests its device.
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

  /** The exit code of a test that did not take place. The agents' own codes are far lower. */
  static final int UNTESTABLE = 99;

  /** What a test says of a program that it cannot start. */
  static final String MISSING = "is missing or not executable";

  /**
   * Goes on only if the agent's metadata lists {@code monitor}. A program that ignores its action
   * would fence when it is asked for that. So its text must show that it has metadata, and it gets
   * no parameter with the question. An agent of the ClusterLabs library always answers it, unless
   * it is broken.
   */
  private static final String IF_TESTABLE =
      """
      [ -f "$0" ] && [ -x "$0" ] || { echo "$0 %2$s"; exit 127; }
      grep -Eq '<resource-agent|<action |^[[:space:]]*(from|import) fencing' "$0" || exit %1$d
      metadata=$(unset KOI_FENCE_INPUT KOI_FENCE_SECRETS; echo action=metadata | "$0") || {
        grep -Eq '^[[:space:]]*(from|import) fencing' "$0" && exit 1 || exit %1$d
      }
      printf %%s "$metadata" | tr '\n' ' ' | grep -Eq '<action [^>]*name=.monitor[^a-z_-]' || exit %1$d
      """
          .formatted(UNTESTABLE, MISSING);

  private FenceLaunch() {}

  /** For a node that {@code fence} covers; {@code offOnly} replaces the action {@code reboot}. */
  static Scripts.Launch of(
      long id,
      Configuration.Fence fence,
      NodeName node,
      boolean offOnly,
      Map<String, String> variables) {
    FenceAgent agent = fence.agents().get(node);
    if (agent != null) {
      return ofAgent(
          id, WRAPPER, offOnly ? agent.withAction("off") : agent, variables, "fence " + node);
    }
    List<String> command = new ArrayList<>(fence.command());
    command.add(node.text());
    return Scripts.Launch.ofNoGroup(id, command, variables, "fence " + node);
  }

  /** Tests the device of a node that has an agent. */
  static Scripts.Launch test(long id, Configuration.Fence fence, NodeName node) {
    FenceAgent agent = Objects.requireNonNull(fence.agents().get(node)).withAction("monitor");
    return ofAgent(id, IF_TESTABLE + WRAPPER, agent, Map.of(), Scripts.UNLOGGED);
  }

  private static Scripts.Launch ofAgent(
      long id, String script, FenceAgent agent, Map<String, String> variables, String label) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("KOI_FENCE_INPUT", agent.input());
    environment.put("KOI_FENCE_SECRETS", String.join("\n", agent.secrets()));
    return Scripts.Launch.ofNoGroup(
        id, List.of("/bin/sh", "-c", script, agent.program()), environment, label);
  }

  /** For the log: without arguments and parameters, which may be passwords. */
  static String describe(Configuration.Fence fence, NodeName node) {
    FenceAgent agent = fence.agents().get(node);
    return agent == null
        ? fence.command().getFirst()
        : agent.program() + ", action " + agent.action();
  }
}
