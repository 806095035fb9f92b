package dev.koi.config;

import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The settings with which a machine would not outlast a long pause. */
final class LongPauses {

  private LongPauses() {}

  /** Lines for {@link Bounds}; none unless a lease is meant for long pauses. */
  static List<String> describe(Configuration configuration) {
    Timing own = configuration.time().lease();
    if (!isPatient(own)
        && configuration.groups().sections().values().stream()
            .noneMatch(g -> isPatient(g.lease()))) {
      return ofLongLease(configuration, own);
    }
    String pause = Durations.text(Profile.LONG_PAUSE);
    List<String> lines = new ArrayList<>();
    // SAFETY G6: a node judges its guards by the budget of section time, whatever a group's is.
    Duration late = own.budget().dividedBy(2);
    if (late.compareTo(Profile.LONG_PAUSE) < 0 && configuration.node().guards().on()) {
      lines.add(
          ("warning: a node that is repeatedly paused for more than %s hands over its groups, also"
                  + " those with profile patient; to outlast %s, set that profile in section time")
              .formatted(Durations.text(late), pause));
    }
    Configuration.Device device = configuration.node().guards().device();
    Timing patient = Profile.PATIENT.lease();
    if (device != null && device.kind().timeout().compareTo(patient.soft()) < 0) {
      lines.add(
          ("warning: the watchdog device may reset this machine in a pause of more than %s; to"
               + " outlast %s, set watchdog.timeout %s, which does not delay a failover of profile"
               + " patient")
              .formatted(
                  Durations.text(device.kind().timeout()), pause, Durations.text(patient.soft())));
    }
    return lines;
  }

  /** Of a lease that is much longer than its budget, as time.failover_after makes it. */
  private static List<String> ofLongLease(Configuration configuration, Timing lease) {
    if (lease.soft().compareTo(lease.budget().plus(Duration.ofSeconds(5))) < 0) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    String soft = Durations.text(lease.soft());
    if (lease.kind() != GroupClass.FENCE) {
      lines.add(
          ("a master outlasts a pause of nearly %s; a machine that is paused for more than %s can"
                  + " run beside its successor when it continues, which only class fence prevents")
              .formatted(soft, Durations.text(lease.electorWait())));
    }
    Configuration.Device device = configuration.node().guards().device();
    if (device != null && device.kind().timeout().compareTo(lease.soft()) < 0) {
      lines.add(
          ("warning: the watchdog device may reset this machine in a pause of more than %s;"
                  + " to outlast %s, set a longer watchdog.timeout")
              .formatted(Durations.text(device.kind().timeout()), soft));
    }
    return List.copyOf(lines);
  }

  private static boolean isPatient(Timing lease) {
    return lease.soft().equals(Profile.PATIENT.lease().soft());
  }
}
