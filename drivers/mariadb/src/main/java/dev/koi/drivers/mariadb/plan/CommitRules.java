package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.mariadb.facts.CommitFacts;
import dev.koi.drivers.mariadb.facts.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides whether a primary may have acknowledged a commit that no standby has. SAFETY Q8. */
public final class CommitRules {

  /** Why it may have. */
  public enum Lapse {
    SWITCHED_OFF("semi-synchronous replication was changed outside koi"),
    INTERRUPTED("a commit has ended without an acknowledgement"),
    STRANGER("a replica that koi has not named acknowledges commits");

    private final String text;

    Lapse(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  private CommitRules() {}

  public static Optional<Lapse> lapse(
      Assignment assigned, CommitFacts facts, List<Session> sessions) {
    if (!assigned.waits()) {
      return Optional.empty();
    }
    if (!facts.waits()) {
      return Optional.of(Lapse.SWITCHED_OFF);
    }
    // FLUSH STATUS resets the counter, which may hide an increase.
    if (facts.unacknowledged() != assigned.excused()) {
      return Optional.of(Lapse.INTERRUPTED);
    }
    return facts.acknowledgers() > assigned.connected(sessions)
        ? Optional.of(Lapse.STRANGER)
        : Optional.empty();
  }

  /**
   * The sessions to end, in this order, when the return of the only standby waits for a commit that
   * waits for that standby. The waiting one goes last, since its end releases its whole group: the
   * others must have lost their connections by then.
   */
  public static List<Session> blockingAStandby(List<Session> sessions, String ownUser) {
    if (sessions.stream().noneMatch(one -> one.awaitsBackupLock() || one.readsAccounts())
        || sessions.stream().noneMatch(Session::awaitsAcknowledgement)
        || sessions.stream().anyMatch(one -> one.sendsLog() && isOwnAccount(one.user()))) {
      return List.of();
    }
    return sessions.stream()
        .filter(one -> one.isClient() && !one.sendsLog() && !one.readsAccounts())
        .filter(one -> !one.user().equals(ownUser) || one.awaitsAcknowledgement())
        .sorted(Comparator.comparing(Session::awaitsAcknowledgement))
        .toList();
  }

  public static boolean isOwnAccount(String user) {
    return user.startsWith(Identities.OWN_ACCOUNT_PREFIX);
  }
}
