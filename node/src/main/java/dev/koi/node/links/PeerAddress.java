package dev.koi.node.links;

import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the one address of a peer that a service is told to connect to. */
public final class PeerAddress {

  /** A path that is silent for this much longer than the best one counts as broken. */
  private static final Duration SILENCE = Duration.ofSeconds(3);

  private PeerAddress() {}

  /**
   * Of the working paths, a configured one before a learned one, and IPv4 before IPv6. The choice
   * stays the same while they work, so that a service is not reconfigured for nothing. Null if
   * there is no path.
   */
  public static @Nullable InetAddress choose(List<Path> all, NodeId peer) {
    List<Path> paths =
        all.stream()
            .filter(p -> p.peer().equals(peer) && p.origin() != Path.Origin.MULTICAST)
            .toList();
    Moment latest = paths.stream().map(Path::heard).reduce(Moment::max).orElse(null);
    if (latest == null) {
      return null;
    }
    return paths.stream()
        .filter(path -> !path.heard().plus(SILENCE).isBefore(latest))
        .min(
            Comparator.comparing((Path path) -> path.origin() != Path.Origin.CONFIGURED)
                .thenComparingInt(path -> path.address().getAddress().getAddress().length)
                .thenComparing(path -> path.address().getAddress().getHostAddress()))
        .map(path -> path.address().getAddress())
        .orElse(null);
  }
}
