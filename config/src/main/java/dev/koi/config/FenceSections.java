package dev.koi.config;

import dev.koi.config.info.Entry;
import dev.koi.config.info.Position;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code defaults { ... }} and {@code node NAME { ... }} in section {@code fence}. Their keys
 * are the agent's parameters, so they are not in the table of {@link Settings}. No message repeats
 * a parameter's value.
 */
final class FenceSections {

  static final String AGENT = "agent";
  static final String ACTION = "action";

  private static final String DEFAULTS = "defaults";
  private static final String NODE = "node";
  private static final String AGENT_FOLDER = "/usr/sbin/";
  private static final Pattern PARAMETER = Pattern.compile("[A-Za-z][A-Za-z0-9_-]*");

  /**
   * With one of these an agent can exit with 0 and fence nothing; {@code option} is an old name of
   * action.
   */
  private static final Set<String> FORBIDDEN = Set.of("help", "version", "option");

  /** A parameter as it is written. */
  record Parameter(String value, Position at) {}

  /** All occurrences of one section: where the first begins, and the parameters that count. */
  record Section(Position at, Map<String, Parameter> parameters) {}

  private final Problems problems;
  private final Map<NodeName, Section> nodes = new LinkedHashMap<>();
  private @Nullable Section defaults;

  FenceSections(Problems problems) {
    this.problems = problems;
  }

  /** Whether this entry of section {@code fence} is one to {@link #read}. */
  static boolean handles(Entry entry) {
    return entry.key().equals(DEFAULTS) || entry.key().equals(NODE);
  }

  void read(Entry entry) {
    String name = entry.value();
    if (name == null) {
      return; // a syntax error, which is reported already
    }
    Section fresh = new Section(entry.at(), new LinkedHashMap<>());
    if (entry.key().equals(DEFAULTS)) {
      if (!entry.section() || !name.isEmpty()) {
        problems.error(
            entry.at(), "fence.defaults is a section without a name: expected defaults { ... }");
        return;
      }
      defaults = defaults == null ? fresh : defaults;
      parameters(entry, "fence.defaults", defaults);
    } else if (entry.section() && NodeName.isLegal(name)) {
      parameters(
          entry, "fence.node." + name, nodes.computeIfAbsent(new NodeName(name), _ -> fresh));
    } else {
      problems.error(
          entry.at(), "fence.node: expected node NAME { ... }, with the name of one node");
    }
  }

  private void parameters(Entry section, String prefix, Section into) {
    Entry before = null;
    for (Entry entry : section.children()) {
      String value = entry.value();
      String error = value == null ? null : error(prefix, entry, value, before);
      if (error != null) {
        problems.error(entry.at(), error);
      } else if (value != null) {
        Parameter earlier =
            into.parameters().put(entry.key(), new Parameter(value, entry.valueAt()));
        if (earlier != null && earlier.at().file().equals(entry.at().file())) {
          String name = prefix + "." + entry.key();
          problems.warning(
              entry.at(),
              name + " is also set in line " + earlier.at().line() + ": this one counts");
        }
      }
      before = entry;
    }
  }

  private static @Nullable String error(
      String prefix, Entry entry, String value, @Nullable Entry before) {
    if (before != null
        && before.valueAt().line() == entry.at().line()
        && before.valueAt().file().equals(entry.at().file())) {
      return prefix
          + ": write one parameter per line, as NAME VALUE; a value of several words needs quotes";
    }
    if (!PARAMETER.matcher(entry.key()).matches() || entry.section()) {
      return prefix + ": expected NAME VALUE, without '=' or leading dashes, such as: ip 10.0.0.1";
    }
    String name = prefix + "." + entry.key();
    if (value.isEmpty()) {
      return name + " has no value; a flag is switched on with 1";
    }
    if (value.chars().anyMatch(Character::isISOControl)) {
      return name
          + " contains a line break or another control character; a backslash is written \\\\";
    }
    if (FORBIDDEN.contains(entry.key())) {
      return name + " is not allowed: with it an agent can exit with 0 without fencing";
    }
    if (entry.key().equals(ACTION) && !value.equals("off") && !value.equals("reboot")) {
      return name + ": expected off or reboot; other actions exit with 0 without fencing";
    }
    if (entry.key().equals(AGENT)
        && !value.startsWith("/")
        && !PARAMETER.matcher(value).matches()) {
      return name
          + ": expected a name such as fence_ipmilan or an absolute path, without arguments";
    }
    return null;
  }

  Map<NodeName, Section> nodes() {
    return nodes;
  }

  @Nullable Section defaults() {
    return defaults;
  }

  /** The defaults, overlaid with the node's own parameters. */
  Map<String, Parameter> effective(Section node) {
    Map<String, Parameter> all =
        new LinkedHashMap<>(defaults == null ? Map.of() : defaults.parameters());
    all.putAll(node.parameters());
    return all;
  }

  /** Of each node that names an agent. */
  Map<NodeName, FenceAgent> agents() {
    Map<NodeName, FenceAgent> agents = new LinkedHashMap<>();
    nodes.forEach((node, section) -> {
      Map<String, String> values = new LinkedHashMap<>();
      effective(section).forEach((name, parameter) -> values.put(name, parameter.value()));
      String agent = values.remove(AGENT);
      String action = values.remove(ACTION);
      if (agent != null) {
        String program = agent.startsWith("/") ? agent : AGENT_FOLDER + agent;
        if (ScsiFence.isAgent(program)) {
          values.putIfAbsent(ScsiFence.KEY, ScsiFence.derivedKey(node));
        }
        agents.put(node, new FenceAgent(program, action == null ? "off" : action, values));
      }
    });
    return agents;
  }

  /** Everything that is written, for {@code koi config list}. */
  List<KeyRow> rows() {
    List<KeyRow> rows = new ArrayList<>();
    if (defaults != null) {
      addRows(rows, "fence.defaults.", defaults);
    }
    nodes.forEach((node, section) -> addRows(rows, "fence.node." + node + ".", section));
    return rows;
  }

  private static void addRows(List<KeyRow> rows, String prefix, Section section) {
    section
        .parameters()
        .forEach((name, p) ->
            rows.add(
                new KeyRow(
                    prefix + name,
                    p.value(),
                    p.at().file(),
                    p.at().line(),
                    "",
                    FenceAgent.isSecret(name))));
  }

  /** Whether a full key name lies in one of these sections. */
  static boolean isParameter(String key) {
    return key.startsWith("fence.defaults.") || key.startsWith("fence.node.");
  }
}
