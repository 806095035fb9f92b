package dev.koi.drivers.postgresql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.Checksums;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The standbys that commits wait for.
 *
 * @param setting the value of synchronous_standby_names; empty if they wait for none
 */
public record Standbys(String setting, List<String> names) {

  /**
   * No standby has this name. A server has it until its promotion, so that the flag in shared
   * memory that makes commits wait is set long before.
   */
  public static final Standbys NONE = new Standbys("ANY 1 (koi)", List.of());

  private static final Pattern PLAIN = Pattern.compile("[a-z0-9][a-z0-9-]{0,48}");

  public static Standbys requested(Invocation call) {
    List<String> names =
        Text.words(call.get("KOI_SYNC_STANDBYS")).stream().map(Standbys::name).toList();
    long count = Text.number("KOI_SYNC_REPLICAS", call.require("KOI_SYNC_REPLICAS"));
    String list = names.isEmpty() ? "koi" : String.join(",", names);
    return new Standbys(count == 0 ? "" : "ANY " + count + " (" + list + ")", names);
  }

  /** A node's slot name and application_name, which has only [a-z0-9_]. */
  public static String name(String node) {
    return PLAIN.matcher(node).matches()
        ? "koi_" + node.replace('-', '_')
        : "koi__"
            + HexFormat.of().formatHex(Checksums.sha256().digest(node.getBytes(UTF_8)), 0, 12);
  }

  /**
   * The slots that a master needs, the most important first. A member that is down needs its WAL
   * when it returns, and so does a replica that acknowledges nothing.
   */
  public static List<String> wantedSlots(Invocation call) {
    return others(
        call,
        String.join(
            " ",
            call.get("KOI_SYNC_STANDBYS"),
            call.get("KOI_SET_MEMBERS"),
            call.get("KOI_REPLICAS")));
  }

  /** The slots of the cluster's members. A former member counts for as long as it is a standby. */
  public static List<String> memberSlots(Invocation call, List<String> former) {
    Set<String> slots = new LinkedHashSet<>(others(call, call.get("KOI_CLUSTER_MEMBERS")));
    former.stream().filter(requested(call).names::contains).forEach(slots::add);
    return List.copyOf(slots);
  }

  private static List<String> others(Invocation call, String nodes) {
    return Text.words(nodes).stream()
        .filter(node -> !node.equals(call.node()))
        .distinct()
        .map(Standbys::name)
        .toList();
  }
}
