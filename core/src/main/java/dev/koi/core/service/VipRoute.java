package dev.koi.core.service;

import dev.koi.core.guard.Leftover;
import org.jspecify.annotations.Nullable;

/**
 * A route that is on the node that holds the addresses of a service of type vip.
 *
 * @param network the destination, without its prefix length
 * @param gateway null: the destination is on the link
 * @param device null: the interface that reaches the gateway, or else that of the first address
 * @param source the preferred source address; null: the kernel chooses
 * @param metric as the kernel stores it, see {@link #defaultMetric}
 */
public record VipRoute(
    String network,
    int prefix,
    @Nullable String gateway,
    @Nullable String device,
    @Nullable String source,
    long metric,
    long table) {

  public static final long MAIN_TABLE = 254;

  /** The metric that Linux gives a route to this network that has none, or 0. */
  public static long defaultMetric(String network) {
    return network.contains(":") ? 1024 : 0;
  }

  public String destination() {
    return network + "/" + prefix;
  }

  /** Equal for two routes that cannot both be on one node. */
  public String key() {
    return Leftover.named(network).key() + "/" + prefix + metricAndTable();
  }

  /** Without interface and source, because the kernel may rename the one and drop the other. */
  public Leftover leftover() {
    return Leftover.route(destination() + option("via", gateway) + metricAndTable());
  }

  /** As service.conf and koi-guard spell it. */
  public String text() {
    return destination()
        + option("via", gateway)
        + option("dev", device)
        + option("src", source)
        + metricAndTable();
  }

  private String metricAndTable() {
    return option("metric", metric == defaultMetric(network) ? null : metric)
        + option("table", table == MAIN_TABLE ? null : table);
  }

  private static String option(String name, @Nullable Object value) {
    return value == null ? "" : " " + name + " " + value;
  }
}
