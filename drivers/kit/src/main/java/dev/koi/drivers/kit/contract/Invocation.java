package dev.koi.drivers.kit.contract;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * One call of a script. A resident driver serves many, so nothing may use its own environment or
 * working directory.
 *
 * @param folder the service's folder, or the temporary copy that {@code validate} tests
 */
public record Invocation(String action, Path folder, Map<String, String> environment) {

  /** The same call with these variables replaced. */
  public Invocation with(Map<String, String> variables) {
    Map<String, String> all = new LinkedHashMap<>(environment);
    all.putAll(variables);
    return new Invocation(action, folder, all);
  }

  /** The variable's value; empty if it is not set. */
  public String get(String name) {
    return environment.getOrDefault(name, "");
  }

  public String get(String name, String otherwise) {
    return has(name) ? get(name) : otherwise;
  }

  public boolean has(String name) {
    return !get(name).isEmpty();
  }

  public String require(String name) {
    if (!has(name)) {
      throw new Failure(action + " needs the variable " + name + ".");
    }
    return get(name);
  }

  public boolean flag(String name) {
    return get(name).equals("true") || get(name).equals("1");
  }

  public long number(String name, long otherwise) {
    return has(name) ? Text.number("the variable " + name, get(name)) : otherwise;
  }

  public String node() {
    return require("KOI_NODE");
  }

  public String service() {
    return get("KOI_SERVICE");
  }

  /** The master's name; empty if there is none. */
  public String master() {
    return get("KOI_MASTER");
  }

  public boolean isMaster() {
    return master().equals(node());
  }

  public boolean hasOtherMaster() {
    return !master().isEmpty() && !isMaster();
  }

  public long featureLevel() {
    return number("KOI_FEATURE_LEVEL", 0);
  }

  /** The service's {@code settings}, in their order. */
  public Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>();
    for (String line : Text.lines(get("KOI_SETTINGS"))) {
      settings.put(Text.before(line, "="), Text.after(line, "="));
    }
    return settings;
  }

  /** Whether the change that is validated concerns one of these variables or files. */
  public boolean changes(String... names) {
    if (!environment.containsKey("KOI_CHANGED")) {
      return true;
    }
    for (String changed : Text.lines(get("KOI_CHANGED"))) {
      for (String name : names) {
        if (name.equals(changed) || name.equals(folder + "/" + changed)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Whether the cluster has the revision that is validated, and this node only catches up. */
  public boolean catchesUp() {
    return flag("KOI_CATCH_UP");
  }
}
