package dev.koi.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * How one node is fenced by a ClusterLabs fence agent.
 *
 * @param program an absolute path
 * @param action as configured, {@code off} or {@code reboot}
 * @param parameters in the order in which the agent gets them; no value contains a control
 *     character
 */
public record FenceAgent(String program, String action, Map<String, String> parameters) {

  /** Generous on purpose: a misspelt name must be hidden too. */
  private static final Pattern SECRET =
      Pattern.compile("(?i)pas|pw|secret|token|key|credential|community|_kg");

  private static final Pattern NAMES_A_FILE = Pattern.compile("(?i)(script|file|path)$");

  public FenceAgent {
    parameters = Collections.unmodifiableMap(new LinkedHashMap<>(parameters));
  }

  static boolean isSecret(String parameter) {
    return SECRET.matcher(parameter).find() && !NAMES_A_FILE.matcher(parameter).find();
  }

  /** The values that belong in no log. */
  public List<String> secrets() {
    return parameters.entrySet().stream()
        .filter(p -> isSecret(p.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** The same agent and device with another action. */
  public FenceAgent withAction(String other) {
    return new FenceAgent(program, other, parameters);
  }

  /** The agent's standard input. */
  public String input() {
    StringBuilder lines = new StringBuilder();
    parameters.forEach(
        (name, value) -> lines.append(name).append('=').append(protect(value)).append('\n'));
    return lines.append("action=").append(action).append('\n').toString();
  }

  /** Agents remove trailing white space, and then one pair of enclosing quotes. */
  private static String protect(String value) {
    boolean quoted = value.startsWith("\"") && value.endsWith("\"");
    boolean padded = !value.isEmpty() && Character.isSpaceChar(value.charAt(value.length() - 1));
    return quoted || padded ? '"' + value + '"' : value;
  }

  /** Without the values, which may be passwords. */
  @Override
  public String toString() {
    return "FenceAgent[program=%s, action=%s, parameters=%s]"
        .formatted(program, action, parameters.keySet());
  }
}
