package dev.koi.core.message;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's latest result for one of the proofs behind the verdict OK. Times are the node's uptime,
 * so the leader can tell their age without comparing clocks. No move or stop depends on it.
 *
 * @param group null for a proof about the whole node
 * @param subject the addresses, node or services that it is about; may be empty
 * @param epoch the master for which it holds; {@link Epoch#NONE} if it holds for any
 * @param passed when the check last passed; null if it has not
 * @param expires when that pass becomes too old
 * @param detail why it has not passed, in words that everyone may read; may be empty
 * @param clients those for which a firewall was tried
 */
public record Evidence(
    Kind kind,
    @Nullable GroupName group,
    String subject,
    Epoch epoch,
    Outcome outcome,
    @Nullable Duration passed,
    Duration expires,
    String detail,
    List<ClientPath> clients) {

  /** What is proven. */
  public enum Kind {
    /** The master has served a new client. */
    CLIENT,
    /** A pooler has. */
    POOLER,
    /** The master has logged in as the owner of its declared database. */
    OWNER,
    /** This standby has passed the checks of a planned move. */
    SUCCESSOR,
    /** The master has logged in at a standby. */
    STANDBY,
    /** This node's firewall admits the master's recent clients. */
    FIREWALL,
    GUARDS,
    /** The daemon would start again. */
    START,
    /** The periodic checks run in time. */
    CHECKS,
    /** Of a later release. */
    OTHER
  }

  /** The worst comes first. */
  public enum Outcome {
    FAILED,
    PENDING,
    UNPROVABLE,
    PASSED
  }

  public Evidence {
    clients = List.copyOf(clients);
  }

  public Evidence withDetail(String other) {
    return new Evidence(kind, group, subject, epoch, outcome, passed, expires, other, clients);
  }

  public Evidence withClients(List<ClientPath> others) {
    return new Evidence(kind, group, subject, epoch, outcome, passed, expires, detail, others);
  }

  /** For what koi has no means to check. */
  public static Evidence unprovable(Kind kind, GroupName group, String subject, String why) {
    return new Evidence(
        kind, group, subject, Epoch.NONE, Outcome.UNPROVABLE, null, Duration.ZERO, why, List.of());
  }
}
