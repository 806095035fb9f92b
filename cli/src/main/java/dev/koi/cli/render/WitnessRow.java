package dev.koi.cli.render;

import dev.koi.wire.api.Verdict;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One cluster in {@code koi witness list}.
 *
 * @param node the witness's name in that cluster
 * @param verdict of the whole cluster; null if its elector does not answer
 * @param problem why the witness has no vote, or what else is wrong; null if nothing is
 */
public record WitnessRow(
    String name,
    State state,
    @Nullable String node,
    @Nullable Integer port,
    @Nullable Verdict verdict,
    @Nullable String leader,
    @Nullable String problem) {

  /** What the witness is to a cluster. */
  public enum State {
    /** The leader counts it as a voter, and has just heard it. */
    VOTER,
    LEARNER,
    NOT_MEMBER,
    /** It is a member, but does not answer the leader. */
    NOT_VOTING,
    NO_LEADER,
    /** The elector runs, but cannot be asked. */
    UNKNOWN,
    STARTING,
    STOPPED,
    DISABLED;

    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The fields of the JSON; those without a value are left out. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    put(fields, "name", name);
    put(fields, "state", state.word());
    put(fields, "node", node);
    put(fields, "port", port);
    put(fields, "verdict", verdict == null ? null : verdict.word());
    put(fields, "leader", leader);
    put(fields, "problem", problem);
    return fields;
  }

  private static void put(Map<String, Object> fields, String key, @Nullable Object value) {
    if (value != null) {
      fields.put(key, value);
    }
  }
}
