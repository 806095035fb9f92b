package dev.koi.core.gateway;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ImpliedLeftovers;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What {@code tiebreak gateway} demands of a group's services (SAFETY P9, P10). */
public final class GatewayServices {
  public static final String ADVICE =
      "use `tiebreak fence`, `tiebreak manual` or a witness instead";

  private GatewayServices() {}

  /** What tells a script that it runs in a gateway pair; empty in any other cluster. */
  public static Map<String, String> variables(@Nullable String gateway) {
    return gateway == null ? Map.of() : Map.of("KOI_GATEWAY", gateway);
  }

  /** Why such a service must not run; null if it may. */
  public static @Nullable String refusal(ServiceOptions options) {
    if (options.replication() != null) {
      return replicationRefusal();
    }
    return refusal(
        Stream.concat(options.leftovers().stream(), ImpliedLeftovers.of(options).stream())
            .toList());
  }

  /** The same for a group with these leftovers. */
  public static @Nullable String refusal(List<Leftover> leftovers) {
    return leftovers.stream()
        .filter(each -> each.kind() == Leftover.Kind.MOUNT)
        .findFirst()
        .map(mount -> refusal("the mount " + mount))
        .orElse(null);
  }

  /** The warning for a group whose services have no address to claim; null if they have one. */
  public static @Nullable String missingAddress(GroupName group, List<ServiceOptions> services) {
    return services.isEmpty() || services.stream().anyMatch(GatewayServices::hasIpv4Address)
        ? null
        : "with cluster.tiebreak gateway, group "
            + group
            + " needs an IPv4 address of type vip: without one it stops when either node is lost";
  }

  private static boolean hasIpv4Address(ServiceOptions service) {
    return service.type() instanceof ServiceType.Vip vip
        && !vip.addresses().stream().allMatch(VipAddress::isIpv6);
  }

  /** Why no replicated service may run. */
  public static String replicationRefusal() {
    return refusal("a replicated service");
  }

  private static String refusal(String what) {
    return "cluster.tiebreak gateway does not allow "
        + what
        + ", because two masters would damage its data";
  }

  /** The service with a priority by which addresses are added first and removed last. */
  public static ServiceSpec ordered(ServiceSpec s) {
    int priority =
        s.options().type() instanceof ServiceType.Vip
            ? -1
            : Objects.requireNonNullElse(s.priority(), 0);
    return new ServiceSpec(
        s.name(),
        priority,
        s.single(),
        s.folder(),
        s.scripts(),
        s.disabled(),
        s.adapter(),
        s.options(),
        s.setup());
  }
}
