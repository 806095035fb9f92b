package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.heard.Heard;
import dev.koi.core.heard.Peer;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import java.time.Duration;

/**
 * All that a decision looks at.
 *
 * @param everyone whether every configured address has been heard
 * @param wallMillis the time of day, to date what is agreed; it decides only when timed maintenance ends
 */
public record Situation(
    ElectorSettings settings,
    Agreed agreed,
    Heard heard,
    Leadership leadership,
    boolean everyone,
    Moment now,
    long wallMillis) {

  /** The lease of the group's next grant: of its replicated settings, else of the leader's file. */
  public Timing timing(GroupName name) {
    GroupSpec spec = agreed.spec().group(name);
    return spec == null ? settings.timing() : spec.timing();
  }

  /** The largest W of the leader's file and of all groups' settings (SAFETY E11). */
  public Duration longestWait() {
    Timing longest = settings.timing();
    for (GroupSpec spec : agreed.spec().groups().values()) {
      longest = spec.timing().end().compareTo(longest.end()) > 0 ? spec.timing() : longest;
    }
    return longest.electorWait();
  }

  /** Whether this is one node of a pair with {@code tiebreak gateway}, which the other does not follow. */
  public boolean lacksPeer() {
    return settings.backing() instanceof Backing.Promises promises
        && promises.gateway() != null
        && followers() < 2;
  }

  /** Whether the node has echoed none of this leader's heartbeats for W, although it had the time. */
  public boolean isUnheardBy(Peer peer) {
    Duration wait = settings.timing().electorWait();
    return now.since(leadership.since().max(peer.firstHeardAt())).compareTo(wait) > 0
        && !leadership.isRecent(peer.heartbeat().echo(), wait, now);
  }

  /** Electors that follow this leader, itself included. */
  int followers() {
    int followers = 0;
    for (Peer peer : heard.freshElectors(now, settings.patience())) {
      boolean follows = settings.self().equals(peer.heartbeat().claim().leader(peer.id()));
      followers += follows ? 1 : 0;
    }
    return followers;
  }
}
