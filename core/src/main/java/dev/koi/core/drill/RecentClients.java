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

  /** Servers end a connection that has not logged in sooner, so a stranger does not count. */
  private static final Duration COUNTS_AFTER = Duration.ofSeconds(70);

  private record Seen(Duration first, Duration last) {
    boolean counts() {
      return last.minus(first).compareTo(COUNTS_AFTER) >= 0;
    }

    Duration kept(boolean rejected) {
      if (counts()) {
        return rejected ? KEEP_REJECTED : KEEP_ADMITTED;
      }
      return COUNTS_AFTER;
    }
  }

  private final Map<ClientPath, Seen> seen = new LinkedHashMap<>();

  /** Those to try. */
  public List<ClientPath> paths() {
    return List.copyOf(seen.keySet());
  }

  /** Those that have been connected for long enough to count. */
  public List<ClientPath> counted() {
    return seen.entrySet().stream()
        .filter(each -> each.getValue().counts())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A standby has those of its master, and goes on with them after a failover. */
  public void adopt(List<ClientPath> ofMaster, Duration now) {
    seen.clear();
    ofMaster.stream()
        .limit(MAX_CLIENTS)
        .forEach(each -> seen.put(each, new Seen(now.minus(COUNTS_AFTER), now)));
  }

  public void retain(Predicate<ClientPath> wanted) {
    seen.keySet().removeIf(wanted.negate());
  }

  /** Enters what a master has found. A new client replaces the rejected ones of its target. */
  public void update(List<ClientPath> connected, Set<ClientPath> rejected, Duration now) {
    for (ClientPath each : connected) {
      if (!rejected.contains(each)) {
        seen.computeIfPresent(each, (_, before) -> new Seen(before.first(), now));
      }
    }
    seen.entrySet()
        .removeIf(each ->
            now.minus(each.getValue().last())
                    .compareTo(each.getValue().kept(rejected.contains(each.getKey())))
                > 0);
    for (ClientPath each : connected) {
      if (!rejected.contains(each) && isWanted(each, seen.keySet(), rejected)) {
        seen.keySet().removeIf(old -> old.hasTargetOf(each) && rejected.contains(old));
        if (seen.size() < MAX_CLIENTS) {
          seen.put(each, new Seen(now, now));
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
