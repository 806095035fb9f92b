package dev.koi.node.status;

import dev.koi.core.heard.Peer;
import dev.koi.core.name.ZoneName;
import dev.koi.core.status.Zone;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up the zone that a request names. */
public final class ZoneNames {

  private ZoneNames() {}

  /** Returns null if no known node has this label. */
  public static @Nullable Zone find(ClusterView cluster, String name, Moment now) {
    return all(cluster, now).stream()
        .filter(zone -> zone.name().text().equals(name))
        .findFirst()
        .orElse(null);
  }

  /** The refusal for a zone that was not found. */
  public static Response unknown(ClusterView cluster, String name, Moment now) {
    List<ZoneName> known = all(cluster, now).stream().map(Zone::name).toList();
    String others =
        known.isEmpty() ? "no node has a `node.zone`" : "the zones are " + GroupNames.list(known);
    return Response.refused(
        Refusal.UNKNOWN_NODE, "No known node is in zone " + name + ": " + others + ".");
  }

  private static List<Zone> all(ClusterView cluster, Moment now) {
    List<Peer> former =
        cluster.heard().peers().values().stream()
            .filter(peer -> FormerNodes.includes(cluster, peer, now))
            .toList();
    return Zone.all(cluster.heard(), Zone.ids(former));
  }
}
