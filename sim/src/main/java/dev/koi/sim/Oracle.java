package dev.koi.sim;

import dev.koi.core.message.Claim;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Judges a history. It is told what services and daemons do, never what daemons think of it, but for
 * two claims that it holds them to: who leads, and which epoch was answered.
 */
final class Oracle {

  /**
   * How long two leaders may both count a quorum. Leadership is a hint: an elector that changes
   * sides is counted by the old leader until its next heartbeat arrives, or until it was silent for
   * four. What keeps masters apart are the epochs, and these are judged without any grace.
   */
  static final Duration LEADERS_HAND_OVER = Duration.ofSeconds(1);

  private final boolean majorities;
  private final boolean bounded;
  private final boolean guarded;
  private final Map<GroupName, Group> groups = new TreeMap<>();
  private final Set<String> leaders = new TreeSet<>();
  private final List<Violation> violations = new ArrayList<>();
  private final List<Overlap> overlaps = new ArrayList<>();
  private long leadersTogetherSince;
  private boolean severalStores;
  private boolean leadersJudged;
  private Duration leadersMayOverlap = LEADERS_HAND_OVER;
  private boolean gateway;
  private boolean deaf;
  private long promotions;
  private long moves;

  /**
   * An oracle for worlds of one kind.
   *
   * @param majorities whether no two quorums can be there at once; without, anything is allowed
   * @param bounded whether every demote ends before its lease does
   * @param guarded whether daemons have guards: then only who has lost both with its daemon is excused
   */
  Oracle(boolean majorities, boolean bounded, boolean guarded) {
    this.majorities = majorities;
    this.bounded = bounded;
    this.guarded = guarded;
  }

  /** A service that is promoted on a node, under an epoch. */
  record Master(String node, String service, long epoch) {

    @Override
    public String toString() {
      return node + ":" + service + "@" + epoch;
    }
  }

  /** Something that must never be. */
  record Violation(long at, String what) {

    @Override
    public String toString() {
      return Timeline.show(at) + " " + what;
    }
  }

  /**
   * Two nodes that were promoted at once.
   *
   * @param end -1 if it lasted until the world ended
   * @param masters all that took part
   * @param cause why it could be
   */
  record Overlap(GroupName group, long start, long end, List<Master> masters, Cause cause) {

    Overlap {
      masters = List.copyOf(masters);
    }

    @Override
    public String toString() {
      String until = end < 0 ? "the end" : Timeline.show(end);
      return "two masters of " + group + " from " + Timeline.show(start) + " to " + until + ": "
          + masters;
    }
  }

  /** What two masters at once come from. */
  enum Cause {
    /** There is no quorum that only one side could have. */
    NO_QUORUM("there is no quorum"),
    /** Only a guard could have cut: a master's daemon was killed or paused, or its demote long. */
    NO_GUARD("waits for the guard"),
    /** Daemon and both guards were dead or stood still at once, which no lease can do anything about. */
    NOBODY_LEFT("nobody was left to act"),
    /** Nothing excuses it. */
    NONE("a violation");

    private final String says;

    Cause(String says) {
      this.says = says;
    }

    String says() {
      return says;
    }
  }

  /** A promote script begins: from now on the service may have its effect. */
  void promoted(long at, GroupName name, Master master) {
    Group group = group(name);
    group.masters.add(master);
    if (group.isShared()) {
      if (group.together == null) {
        group.together = new LinkedHashSet<>();
        group.togetherSince = at;
        group.excused = false;
      }
      group.together.addAll(group.masters);
      group.excused |= !group.orphans.isEmpty();
    }
  }

  /** A service has its effect no more. */
  void demoted(long at, GroupName name, Master master) {
    Group group = group(name);
    group.masters.remove(master);
    group.orphans.remove(master);
    if (!group.isShared()) {
      group.part(at, name);
    }
  }

  /**
   * Nobody looks after what is promoted on a node: its daemon is killed or stands still, and its guards, if
   * there are any, too.
   */
  void orphaned(String node) {
    for (Group group : groups.values()) {
      for (Master master : group.masters) {
        if (master.node().equals(node)) {
          group.orphans.add(master);
        }
      }
    }
  }

  /** Whether something is still promoted on a node that was {@link #orphaned}. */
  boolean hasOrphans(String node) {
    return groups.values().stream()
        .flatMap(group -> group.orphans.stream())
        .anyMatch(master -> master.node().equals(node));
  }

  /** Somebody looks after a node again, for long enough: what is still promoted there is excused no more. */
  void relieved(long at, String node) {
    groups.forEach((name, group) -> group.relieved(at, name, node));
  }

  /**
   * A daemon has asked for a promote script.
   *
   * @param answered the epoch that its runner got a LEASE for; null if none
   */
  void ordered(long at, Master master, @Nullable Epoch answered) {
    if (answered == null || answered.number() != master.epoch()) {
      violated(at, "promote without a lease: " + master + ", answered is " + answered);
    }
  }

  /** A promote script is begun under its epoch. */
  void begun(long at, GroupName name, Master master) {
    Group group = group(name);
    boolean isOfThePast = master.epoch() < group.highest;
    boolean isOfAnother = master.epoch() == group.highest && !master.node().equals(group.highestOn);
    if (majorities && !gateway && (isOfThePast || isOfAnother)) {
      violated(at, "epoch " + group.highest + " was " + group.highestOn + "'s: " + master);
    }
    if (master.epoch() > group.highest) {
      promotions++;
      moves += group.highestOn.isEmpty() || group.highestOn.equals(master.node()) ? 0 : 1;
      group.highest = master.epoch();
      group.highestOn = master.node();
    }
  }

  /** From now on there may be several stores, each with a leader. */
  void allowSeveralStores() {
    severalStores = true;
  }

  /**
   * What a node says about who leads.
   *
   * @param claim null when it says nothing: it is down, or stands still
   */
  void claims(long at, String node, @Nullable Claim claim) {
    if (!majorities || gateway || severalStores) {
      return;
    }
    boolean wereTogether = leaders.size() > 1;
    if (wereTogether && at - leadersTogetherSince > leadersMayOverlap.toNanos() && !leadersJudged) {
      leadersJudged = true;
      violated(at, "quorate leaders for " + Timeline.show(at - leadersTogetherSince) + ": " + leaders);
    }
    if (claim instanceof Claim.Leading leading && leading.quorate()) {
      leaders.add(node);
    } else {
      leaders.remove(node);
    }
    if (!wereTogether && leaders.size() > 1) {
      leadersTogetherSince = at;
      leadersJudged = false;
    }
  }

  /**
   * With a gateway, epochs may repeat and both nodes may lead (SAFETY P9).
   *
   * @param deafToArp whether two masters are excused from now on
   */
  void gatewayDecides(boolean deafToArp) {
    gateway = true;
    deaf = deafToArp;
  }

  /** A leader that is cut from etcd learns of its successor only by its own time-out. */
  void leadersStepDownAfter(Duration timeout) {
    leadersMayOverlap = timeout.plus(LEADERS_HAND_OVER);
  }

  void violated(long at, String what) {
    violations.add(new Violation(at, what));
  }

  /** The world ends: what is not over yet is counted too. */
  void close() {
    groups.forEach((name, group) -> group.part(-1, name));
  }

  boolean isViolated() {
    return !violations.isEmpty();
  }

  List<Violation> violations() {
    return List.copyOf(violations);
  }

  long overlaps(Cause cause) {
    return overlaps.stream().filter(overlap -> overlap.cause == cause).count();
  }

  List<Overlap> overlaps() {
    return List.copyOf(overlaps);
  }

  /** Epochs that something was promoted under. */
  long promotions() {
    return promotions;
  }

  /** Those of them that went to another node than the one before. */
  long moves() {
    return moves;
  }

  private Group group(GroupName name) {
    return groups.computeIfAbsent(name, _ -> new Group());
  }

  /** What is known of one group. */
  private final class Group {

    private final Set<Master> masters = new LinkedHashSet<>();
    private final Set<Master> orphans = new LinkedHashSet<>();
    private @Nullable Set<Master> together;
    private long togetherSince;
    private boolean excused;
    private long highest;
    private String highestOn = "";

    private void relieved(long at, GroupName name, String node) {
      boolean some = orphans.removeIf(master -> master.node().equals(node));
      if (some && isShared()) {
        part(at, name);
        together = new LinkedHashSet<>(masters);
        togetherSince = at;
        excused = !orphans.isEmpty();
      }
    }

    private boolean isShared() {
      String first = null;
      for (Master master : masters) {
        if (first == null) {
          first = master.node();
        } else if (!first.equals(master.node())) {
          return true;
        }
      }
      return false;
    }

    private void part(long at, GroupName name) {
      if (together == null) {
        return;
      }
      List<Master> all = List.copyOf(together);
      Overlap overlap = new Overlap(name, togetherSince, at, all, cause());
      together = null;
      overlaps.add(overlap);
      if (overlap.cause == Cause.NONE) {
        violated(overlap.start, overlap.toString());
      }
    }

    private Cause cause() {
      if (!majorities || deaf) {
        return Cause.NO_QUORUM;
      }
      if (guarded) {
        return excused ? Cause.NOBODY_LEFT : Cause.NONE;
      }
      return excused || !bounded ? Cause.NO_GUARD : Cause.NONE;
    }
  }
}
