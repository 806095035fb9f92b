package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.services.definition.RenderedService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Says of a new application that a short stall will stop it, and how to avoid that. */
final class StallNotes {
  /** A group with a longer lease outlasts the stalls of an ordinary day. */
  private static final Duration SHORT_LEASE = Duration.ofSeconds(2);

  private StallNotes() {}

  static List<String> of(CopyPlan plan) {
    Configuration configuration = plan.settings.configuration();
    List<String> notes = new ArrayList<>();
    for (ServicePlan service : plan.services) {
      RenderedService wanted = service.wanted();
      GroupConfig section = configuration.groups().sections().get(service.group());
      Duration lease = (section == null ? configuration.time().lease() : section.lease()).soft();
      if (wanted != null
          && service.installed() == null
          && isDemotedAtOnce(wanted)
          && lease.compareTo(SHORT_LEASE) < 0) {
        boolean isUnit = wanted.conf().options().type() instanceof ServiceType.Systemd;
        notes.add(
            "%skoi cannot suspend %s, so a stall of %d ms stops all of group %s. %s"
                .formatted(
                    NodePlan.NOTE,
                    service.change().service(),
                    lease.toMillis(),
                    service.group(),
                    (isUnit ? "If it may run on all nodes at once, give it `role any`. " : "")
                        + "`profile relaxed` in the group outlasts stalls, and fails over later"));
      }
    }
    return notes;
  }

  private static boolean isDemotedAtOnce(RenderedService service) {
    ServiceOptions options = service.conf().options();
    boolean isApplication =
        service.template().equals("container") || options.type() instanceof ServiceType.Systemd;
    return isApplication && (options.role() == null || options.role() == ServiceRole.MASTER);
  }
}
