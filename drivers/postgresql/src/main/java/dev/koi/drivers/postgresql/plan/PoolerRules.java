package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.postgresql.facts.PoolerFacts;
import dev.koi.drivers.postgresql.facts.PoolerFacts.Database;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Decides what koi pauses in one pooler, and what it reports about it. */
public record PoolerRules(Pooler pooler, PoolerFacts facts) {

  /**
   * One PAUSE command.
   *
   * @param database empty for the whole pooler
   */
  public record Pause(String address, String database) {}

  /**
   * What is paused already belongs to the administrator. A pause of the whole pooler is preferred,
   * because it also holds the clients of a database that {@code *} adds meanwhile.
   */
  public List<Pause> pauses() {
    if (facts.paused() || facts.sharesPort()) {
      return List.of();
    }
    List<String> names = isWhole() ? List.of("") : names(each -> drains(each) && !each.paused());
    return names.stream().map(name -> new Pause(pooler.address(), name)).toList();
  }

  /** The server processes whose transactions must end before the master stops. */
  public List<String> awaitedPids() {
    return facts.databases().stream()
        .filter(each -> drains(each) && !facts.sharesPort())
        .flatMap(each -> each.busy().stream())
        .toList();
  }

  /** These are notices, because no pooler may keep a drill or a roll-out from running. */
  public List<Finding> findings(boolean pausedByKoi) {
    List<Finding> found = new ArrayList<>();
    if (facts.sharesPort()) {
      found.add(
          unprotected(
              "has so_reuseport, so koi does not pause it: RESUME could reach another process",
              "give each process a port of its own, and list them all"));
    }
    List<String> session = names(each -> each.ours() && each.session());
    if (!session.isEmpty()) {
      found.add(
          unprotected(
              "has session pools, which koi does not pause: " + String.join(", ", session),
              "set pool_mode = transaction, or expect their clients to lose their connections at"
                  + " each move"));
    }
    if (!facts.databases().isEmpty() && names(Database::ours).isEmpty()) {
      found.add(
          unprotected(
              "has no database that leads to the master, so koi pauses nothing there",
              "give the master's virtual IP and port in its section [databases]"));
    }
    // PgBouncer fills such a pool during its pause, and then takes the server for unreachable.
    List<String> refilled = names(each -> drains(each) && each.keepsMinimum());
    if (!isWhole() && !refilled.isEmpty()) {
      found.add(
          unprotected(
              "can drop clients after a pause of " + String.join(", ", refilled),
              "set min_pool_size = 0 there, or move its other databases to another pooler"));
    }
    List<String> paused = names(each -> each.ours() && each.paused());
    if (!pausedByKoi && (facts.paused() || !paused.isEmpty())) {
      String what = facts.paused() ? "" : " " + paused.getFirst();
      found.add(
          Finding.notice(
              "POSTGRESQL_POOLER_PAUSED",
              pooler.subject() + " has a pause that is not koi's, and its clients wait",
              "when you are done, give RESUME" + what + " on its console"));
    }
    return found;
  }

  /**
   * Whether a pooler with these servers would find this standby after its promotion. A single one
   * that is not the master's own address is taken for a virtual IP.
   */
  public static boolean findsStandby(List<PoolerFacts.Server> servers, String masterAddress) {
    return servers.stream().anyMatch(PoolerFacts.Server::ours)
        || (servers.size() <= 1
            && servers.stream().noneMatch(each -> each.host().equals(masterAddress)));
  }

  private Finding unprotected(String predicate, String advice) {
    return Finding.notice("POSTGRESQL_POOL_NOT_PAUSED", pooler.subject() + " " + predicate, advice);
  }

  private boolean isWhole() {
    return facts.databases().stream().allMatch(PoolerRules::drains);
  }

  private static boolean drains(Database database) {
    return database.ours() && !database.session();
  }

  private List<String> names(Predicate<Database> wanted) {
    return facts.databases().stream().filter(wanted).map(Database::name).toList();
  }
}
