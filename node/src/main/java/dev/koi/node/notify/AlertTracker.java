package dev.koi.node.notify;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides from successive conditions which alerts fire, and which are resolved. It does no I/O. */
final class AlertTracker {

  /** A resolution is repeated for so long, so that an Alertmanager that was down gets it too. */
  private static final Duration RESOLVED_KEPT = Duration.ofMinutes(15);

  private record Fault(Alert.Text text, Instant since, Instant lastSeen, boolean firing) {}

  private final Map<Alert.Id, Fault> faults = new LinkedHashMap<>();
  private final Map<Alert.Id, Alert> resolved = new LinkedHashMap<>();

  /** The critical alerts that were judged before. */
  private final Set<Alert.Id> judged = new HashSet<>();

  /** Returns what is to be sent now. */
  List<Alert> update(AlertConditions conditions, Instant now) {
    resolved.values().removeIf(alert -> isOld(alert, now));
    conditions.faults().forEach((id, text) -> observe(id, text, now));
    for (Alert.Id id : List.copyOf(faults.keySet())) {
      if (conditions.knows(id) && !conditions.faults().containsKey(id)) {
        clear(id, now);
      }
    }
    // An earlier run of this daemon may have fired these, and they would last for an hour.
    conditions
        .healthy()
        .forEach((id, text) -> {
          if (judged.add(id)) {
            resolved.putIfAbsent(id, new Alert(id, text, now, now));
          }
        });
    if (conditions.complete()) {
      judged.removeIf(id -> !conditions.healthy().containsKey(id) && !faults.containsKey(id));
    }

    List<Alert> alerts = new ArrayList<>(resolved.values());
    faults.forEach((id, fault) -> {
      if (fault.firing()) {
        alerts.add(new Alert(id, fault.text(), fault.since(), null));
      }
    });
    // A node that is cut off must not contradict those that see the cluster.
    alerts.removeIf(alert -> !conditions.knows(alert.id()));
    return alerts;
  }

  private void observe(Alert.Id id, Alert.Text text, Instant now) {
    Fault before = faults.get(id);
    Instant since = before == null || before.since().isAfter(now) ? now : before.since();
    boolean firing =
        (before != null && before.firing()) || !now.isBefore(since.plus(id.rule().fireAfter()));
    faults.put(id, new Fault(text, since, now, firing));
    resolved.remove(id);
  }

  private void clear(Alert.Id id, Instant now) {
    Fault fault = faults.get(id);
    if (fault == null
        || Duration.between(fault.lastSeen(), now).abs().compareTo(id.rule().resolveAfter()) < 0) {
      return;
    }
    faults.remove(id);
    if (fault.firing()) {
      // Alertmanager refuses an end before the start, which a step of the clock could cause.
      resolved.put(
          id, new Alert(id, fault.text(), fault.since().isAfter(now) ? now : fault.since(), now));
    }
  }

  private static boolean isOld(Alert alert, Instant now) {
    return alert.resolvedAt() != null && now.isAfter(alert.resolvedAt().plus(RESOLVED_KEPT));
  }
}
