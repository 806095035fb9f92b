package dev.koi.core.runner;

import dev.koi.core.agreed.GroupState;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.NetworkArguments;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The duplicate probe of a virtual IP, made by the target of a planned move while the master still
 * demotes. If it goes unanswered, the {@code promote} that follows need not probe.
 *
 * @param command of koi-guard; it probes until nobody answers, for half a second at most
 */
public record EarlyProbe(List<String> command, Map<String, String> environment) {

  /** Tells {@code promote} of an unanswered probe. */
  public static final String VARIABLE = "KOI_VIP_PROBED";

  /** Half of what RFC 5227 lets pass between the last probe and the use of the address. */
  private static final Duration VALID_FOR = Duration.ofSeconds(1);

  /** Whether the group is about to move to this node. */
  public static boolean isDue(GroupState state, NodeId self) {
    return self.equals(state.target()) && state.holder() != null && !state.isHeldBy(self);
  }

  /** The probes of the virtual IPs that are ready to be promoted. */
  public static SortedMap<ServiceName, EarlyProbe> of(RunnerState state, RunnerSettings group) {
    SortedMap<ServiceName, EarlyProbe> probes = new TreeMap<>();
    for (ServiceRun service : state.services().values()) {
      if (state.goal() instanceof Goal.Up
          && service.phase() instanceof Phase.Started
          && service.spec().options().type() instanceof ServiceType.Vip vip) {
        probes.put(
            service.name(),
            new EarlyProbe(
                TypeAdapter.guard(NetworkArguments.of(vip, "probe")),
                service.spec().environment(group)));
      }
    }
    return probes;
  }

  /** Whether this probe, unanswered at that moment, replaces the one of a {@code promote}. */
  public boolean covers(List<String> promote, Moment unanswered, Moment now) {
    return now.since(unanswered).compareTo(VALID_FOR) <= 0
        && addresses(promote).equals(addresses(command));
  }

  /** What follows the program, the type and the verb. */
  private static List<String> addresses(List<String> command) {
    return command.stream().skip(3).toList();
  }
}
