package dev.koi.config.doctor;

import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import java.util.List;
import java.util.Set;

/** A service.conf without comments, and with only the values that cannot be secrets. */
public final class ServiceConfText {

  public static final String HIDDEN = "[hidden]";

  private static final Set<String> SECTIONS = Set.of("environment", "params", "settings");
  private static final Set<String> PLAIN =
      Set.of(
          "type",
          "user",
          "role",
          "status_interval",
          "fall",
          "rise",
          "on_failure",
          "replicated",
          "sync_replicas",
          "without_standbys",
          "other_zone",
          "promotable",
          "synchronous",
          "max_failover_lag",
          "backup_interval",
          "backup_time",
          "standby_of",
          "max_lag",
          "address",
          "interface",
          "route",
          "gateway",
          "unit",
          "agent");

  private ServiceConfText() {}

  public static String of(List<Entry> entries) {
    StringBuilder text = new StringBuilder();
    for (Entry entry : entries) {
      String key = entry.key();
      String value = entry.value() == null ? "" : entry.value();
      if (SECTIONS.contains(key)) {
        text.append(key).append(" {\n");
        // A word without a value may be the rest of a password that lacks its quotes.
        entry.children().stream()
            .filter(child -> child.value() != null && !child.value().isEmpty())
            .forEach(child -> text.append("  " + InfoText.word(child.key()) + " " + HIDDEN + "\n"));
        text.append("}\n");
      } else if (key.equals("command")) {
        text.append("command " + HIDDEN + "\n");
      } else if (PLAIN.contains(key) || key.endsWith("_timeout")) {
        text.append(key + " " + InfoText.word(value) + "\n");
      } else {
        text.append("; line " + entry.at().line() + " is left out\n");
      }
    }
    return text.toString();
  }
}
