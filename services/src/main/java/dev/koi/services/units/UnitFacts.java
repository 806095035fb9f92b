package dev.koi.services.units;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What systemd says about a unit.
 *
 * @param id its real name, also if it was asked for by an alias
 * @param activeState as {@code systemctl is-active} prints it
 * @param fileState as {@code systemctl is-enabled} prints it
 * @param wanted whether another unit, such as a target of the boot, would start it
 * @param related its socket, timer and path units, what those start, and its parts
 * @param dropIns the paths of those that systemd has read
 * @param slices those that it wants, as it does by koi's drop-in
 */
public record UnitFacts(
    String id,
    boolean loaded,
    String activeState,
    String fileState,
    boolean wanted,
    List<String> related,
    List<String> dropIns,
    List<String> slices) {

  static final String PROPERTIES =
      "Id,LoadState,UnitFileState,WantedBy,RequiredBy,TriggeredBy,Triggers,Accept,ConsistsOf,"
          + "DropInPaths,ActiveState,Wants";

  /** From the output of {@code systemctl show} for the unit of this name. */
  static UnitFacts parse(String name, List<String> lines) {
    Map<String, String> shown = new HashMap<>();
    for (String line : lines) {
      String[] parts = line.split("=", 2);
      shown.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    // Such a socket starts a new instance for each connection, and never the same one again.
    String triggers = "yes".equals(shown.get("Accept")) ? "" : "Triggers";
    List<String> ids = words(shown, "Id");
    return new UnitFacts(
        ids.isEmpty() ? name : ids.getFirst(),
        "loaded".equals(shown.get("LoadState")),
        shown.getOrDefault("ActiveState", ""),
        shown.getOrDefault("UnitFileState", ""),
        !words(shown, "WantedBy", "RequiredBy", "TriggeredBy").isEmpty(),
        words(shown, "TriggeredBy", triggers, "ConsistsOf"),
        words(shown, "DropInPaths"),
        words(shown, "Wants").stream().filter(other -> other.endsWith(".slice")).toList());
  }

  /** systemctl puts a word with a backslash in double quotes, and doubles the backslash. */
  private static List<String> words(Map<String, String> shown, String... properties) {
    return Stream.of(properties)
        .flatMap(property -> Stream.of(shown.getOrDefault(property, "").split(" ", -1)))
        .filter(word -> !word.isEmpty())
        .map(word -> word.replace("\"", "").replace("\\\\", "\\"))
        .toList();
  }

  public boolean failed() {
    return activeState.equals("failed");
  }

  boolean isDown() {
    return failed() || activeState.equals("inactive");
  }

  public boolean isActive() {
    return activeState.equals("active");
  }

  public boolean isEnabled() {
    return fileState.equals("enabled");
  }

  /** systemctl can neither enable nor disable such a unit, for example that of a Quadlet. */
  public boolean isGenerated() {
    return fileState.equals("generated");
  }
}
