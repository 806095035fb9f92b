package dev.koi.node.install;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.TakenAddress;
import dev.koi.core.service.ImpliedLeftovers;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import dev.koi.services.AddressChecks;
import dev.koi.services.definition.RenderedService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Compares the addresses that a plan adds or changes with this node's network. It blocks. */
final class AddressReview {

  /** No client waits for this probe, so it allows for slower hosts than that of a promotion. */
  private static final Duration PROBE_TIME = Duration.ofMillis(200);

  private final Set<VipAddress> unchanged = new HashSet<>();

  /** The cluster's own masters answer for the addresses with these keys. */
  private final Set<String> held = new HashSet<>();

  /** All services are probed together, because a definition may add hundreds. */
  private final Map<Duration, Map<VipAddress, ServicePlan>> byProbeTime = new TreeMap<>();

  private AddressReview() {}

  /** Adds what it finds to the plan. */
  static void run(CopyPlan plan) throws IOException {
    AddressReview review = new AddressReview();
    var running = plan.node.running().configuration();
    Map<GroupName, Path> folders = plan.node.folders(running);
    for (Map.Entry<GroupName, Path> group : folders.entrySet()) {
      for (InstalledService service :
          InstalledService.in(group.getKey(), group.getValue()).values()) {
        review.noteInstalled(service.options());
      }
    }
    for (ServicePlan service : plan.services) {
      RenderedService wanted = service.wanted();
      if (wanted != null && wanted.conf().options().type() instanceof ServiceType.Vip vip) {
        boolean runsElsewhere =
            !folders.containsKey(service.group())
                && running.groups().sections().containsKey(service.group());
        review.noteWanted(service, vip, runsElsewhere);
      }
    }
    for (var batch : review.byProbeTime.entrySet()) {
      try {
        examine(plan, batch.getValue(), batch.getKey());
      } catch (IOException e) {
        plan.warnings.add("the new addresses were not checked: " + e.getMessage());
      }
    }
  }

  private static void examine(
      CopyPlan plan, Map<VipAddress, ServicePlan> addresses, Duration probeTime)
      throws IOException {
    // Without an interface, the checks have already refused an address outside the node's subnets.
    boolean routed =
        addresses.keySet().stream().anyMatch(address -> address.device() != null)
            && NodeSubnets.areRouted(plan.node);
    AddressChecks.Review found =
        new AddressChecks(plan.node.guard())
            .review(List.copyOf(addresses.keySet()), probeTime, routed);
    found.misfits().forEach(plan::caution);
    addresses.forEach((address, service) -> {
      String cause = found.taken().get(address.cidr());
      if (cause != null) {
        var taken =
            new TakenAddress(service.group(), service.change().service(), address.key(), cause);
        plan.taken.add(taken);
        plan.caution(taken.caution());
      }
    });
  }

  private void noteInstalled(ServiceOptions options) {
    options.leftovers().forEach(leftover -> held.add(leftover.key()));
    ImpliedLeftovers.of(options).forEach(leftover -> held.add(leftover.key()));
    if (options.type() instanceof ServiceType.Vip vip) {
      unchanged.addAll(vip.addresses());
      vip.addresses().forEach(address -> held.add(address.key()));
    }
  }

  /** A new runner of a group cannot tell the group's master from a stranger, and sends no probe. */
  private void noteWanted(ServicePlan service, ServiceType.Vip vip, boolean runsElsewhere) {
    Duration own = vip.probeTime() == null ? PROBE_TIME : vip.probeTime();
    for (VipAddress address : vip.addresses()) {
      if (!unchanged.contains(address)) {
        boolean probes = !runsElsewhere && !own.isZero() && !held.contains(address.key());
        Duration time = probes ? Collections.max(List.of(own, PROBE_TIME)) : Duration.ZERO;
        byProbeTime.computeIfAbsent(time, _ -> new LinkedHashMap<>()).put(address, service);
      }
    }
  }
}
