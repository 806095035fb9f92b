package dev.koi.core.drill;

import dev.koi.core.message.ClientPath;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A few of a master's clients, against which each node's firewall is tried. A client is taken only
 * if the master's trial has admitted it, so a trial that is unlike the real firewall raises no
 * alarm. Times are the node's uptime.
 */
public final class RecentClients {

  /** The administrator may block one client on purpose, so only the loss of all counts. */
  public static final int PER_TARGET = 2;

  public static final int MAX_CLIENTS = 6;

  private static final Duration KEEP_ADMITTED = Duration.ofMinutes(10);

  /** Such a client cannot show that it still wants to connect. */
  private static final Duration KEEP_REJECTED = Duration.ofDays(1);

  private final Map<ClientPath, Duration> lastSeen = new LinkedHashMap<>();

  public List<ClientPath> paths() {
    return List.copyOf(lastSeen.keySet());
  }

  /** A standby has those of its master, and goes on with them after a failover. */
  public void adopt(List<ClientPath> ofMaster, Duration now) {
    lastSeen.clear();
    ofMaster.stream().limit(MAX_CLIENTS).forEach(each -> lastSeen.put(each, now));
  }

  public void retain(Predicate<ClientPath> wanted) {
    lastSeen.keySet().removeIf(wanted.negate());
  }

  /** Enters what a master has found. A new client replaces the rejected ones of its target. */
  public void update(List<ClientPath> connected, Set<ClientPath> rejected, Duration now) {
    connected.forEach(each -> lastSeen.replace(each, now));
    lastSeen
        .entrySet()
        .removeIf(
            each -> {
              Duration kept = rejected.contains(each.getKey()) ? KEEP_REJECTED : KEEP_ADMITTED;
              return now.minus(each.getValue()).compareTo(kept) > 0;
            });
    for (ClientPath each : connected) {
      if (!rejected.contains(each) && isWanted(each, lastSeen.keySet(), rejected)) {
        lastSeen.keySet().removeIf(old -> old.hasTargetOf(each) && rejected.contains(old));
        if (lastSeen.size() < MAX_CLIENTS) {
          lastSeen.put(each, now);
        }
      }
    }
  }

  /** Whether a connected client is worth a trial. */
  public static boolean isWanted(
      ClientPath client, Collection<ClientPath> known, Set<ClientPath> rejected) {
    return !known.contains(client) && admitted(client, known, rejected) < PER_TARGET;
  }

  /** A client of a target at which all the known ones are rejected. */
  public static Optional<ClientPath> lockedOut(List<ClientPath> known, Set<ClientPath> rejected) {
    return known.stream().filter(each -> admitted(each, known, rejected) == 0).findFirst();
  }

  private static long admitted(
      ClientPath target, Collection<ClientPath> known, Set<ClientPath> rejected) {
    return known.stream()
        .filter(each -> each.hasTargetOf(target) && !rejected.contains(each))
        .count();
  }
}
