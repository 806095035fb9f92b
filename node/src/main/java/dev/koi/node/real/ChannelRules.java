package dev.koi.node.real;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.node.port.Scripts.Launch;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Which launches a channel may answer in place of the script. Pure functions. */
final class ChannelRules {

  private ChannelRules() {}

  static String action(Launch launch) {
    return launch.environment().getOrDefault("KOI_ACTION", "");
  }

  /** A {@code status} that confirms a demotion is none, and neither is a final position. */
  static boolean isPeriodicCheck(Launch launch) {
    return switch (action(launch)) {
      case "status" -> !launch.reserved();
      case "position" -> "monitor".equals(launch.environment().get("KOI_POSITION"));
      default -> false;
    };
  }

  /** Whether the two differ only in the values of koi's own variables. */
  static boolean repeats(Launch script, Launch next) {
    return script.command().equals(next.command())
        && Objects.equals(script.place(), next.place())
        && script.environment().keySet().equals(next.environment().keySet())
        && next.environment().entrySet().stream()
            .allMatch(each ->
                isOwn(each.getKey())
                    || each.getValue().equals(script.environment().get(each.getKey())));
  }

  /** After any other answer the script runs again. */
  static boolean isHealthy(int exitCode) {
    return exitCode == 0 || exitCode == 90 || exitCode == 91;
  }

  static byte[] call(Launch launch) {
    StringBuilder text = new StringBuilder(action(launch) + '\0' + launch.folder() + '\0');
    for (Map.Entry<String, String> each : new TreeMap<>(launch.environment()).entrySet()) {
      if (isOwn(each.getKey())) {
        text.append(each.getKey()).append('=').append(each.getValue()).append('\0');
      }
    }
    return text.append('\0').toString().getBytes(UTF_8);
  }

  private static boolean isOwn(String variable) {
    return variable.startsWith("KOI_");
  }
}
