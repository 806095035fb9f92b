package dev.koi.config;

import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.GroupClass;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What ends a group for certain, and the device that may have to. */
final class ClassSettings {

  static final Setting<GroupClass> KIND =
      Setting.optional(
          "group.class",
          new Kind.Choice<>(classes()),
          "graceful; with `time.profile watchdog` watchdog",
          "What guarantees that its services have stopped: their `demote` (graceful), the end of"
              + " their processes (crash-only), the machine's reset by its watchdog device, a fence.");

  static final Setting<List<Leftover>> LEFTOVERS =
      Setting.of(
          "group.leftovers",
          new Kind.Listed<>(new Kind.Lasting(), "list of addresses, mounts and units"),
          "",
          "What `promote` leaves outside its processes: addresses (`10.0.0.9`), mounts (`/srv/data`),"
              + " systemd units (`nginx.service`). koi removes what is still there after a demote, and in"
              + " a cut before any script runs; only then does another node promote.");

  static final Setting<String> DEVICE =
      Setting.of(
          "watchdog.device",
          new Kind.Place("file"),
          "/dev/watchdog",
          "The watchdog device that the guards feed if a group has `class watchdog`; its driver needs"
              + " `nowayout`.");

  static final Setting<Duration> TIMEOUT =
      Setting.of(
          "watchdog.timeout",
          new Kind.Span(Duration.ofSeconds(1), Duration.ofMinutes(10)),
          "1s",
          "After how long without being fed the device resets the machine; the next master waits for"
              + " that.");

  static final List<Setting<?>> ALL = List.of(KIND, LEFTOVERS, DEVICE, TIMEOUT);

  private ClassSettings() {}

  private static Map<String, GroupClass> classes() {
    Map<String, GroupClass> classes = new LinkedHashMap<>();
    for (GroupClass each :
        List.of(
            GroupClass.GRACEFUL, GroupClass.CRASH_ONLY, GroupClass.WATCHDOG, GroupClass.FENCE)) {
      classes.put(each.word(), each);
    }
    return classes;
  }
}
