package dev.koi.node.state;

import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupRun;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.agreed.Traces;
import dev.koi.core.message.Message.ConfirmAsk;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Disk;
import dev.koi.wire.state.StateCodec;
import java.time.Duration;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What must outlive the process: each group's marks and what the elector may have promised. One save
 * is under way at most; what changes meanwhile goes with the next one.
 */
public final class Memory {

  public static final String FILE = "state";

  private static final Duration RETRY = Duration.ofSeconds(1);

  /** Renewal intervals that a save may take: within three a grant is to be asked for (SAFETY E4). */
  private static final int RENEWS_TO_SAVE = 2;

  private final Disk disk;
  private final Incarnation self;
  private final Duration patience;
  private final SortedMap<GroupName, Marks> marks;

  /** The marks as they are on the disk for certain. */
  private SortedMap<GroupName, Marks> durable;

  private final SortedMap<GroupName, Pledge> pledges;
  private final SortedMap<GroupName, GroupRun> runs;
  private final SortedSet<GroupName> maintainedGroups;
  private final SortedMap<GroupName, DataRecord> replicas;
  private SortedMap<GroupName, DataRecord> durableReplicas;
  private HighWater heard;
  private ClusterSpec spec;
  private boolean maintenance;
  private boolean clean;

  private @Nullable DurableState underWay;
  private Moment begun = Moment.ofNanos(0);
  private @Nullable DurableState saved;

  /** As it is on the disk for certain, whatever became of a later save. */
  private HighWater highWater;
  private long ticket;
  private @Nullable String failure;
  private boolean changed = true;

  /** Not before then is tried again what failed. */
  private @Nullable Moment again;

  /**
   * Begins with what is on disk.
   *
   * @param renew the interval I of leases
   * @param loaded what an earlier run left, or a fresh state that is not on disk yet
   */
  public Memory(Disk disk, Incarnation self, Duration renew, DurableState loaded) {
    this.disk = disk;
    this.patience = renew.multipliedBy(RENEWS_TO_SAVE);
    this.self = self;
    this.pledges = new TreeMap<>(loaded.pledges());
    this.runs = new TreeMap<>(loaded.namedRuns());
    GroupRun ofDefault = loaded.run(GroupName.DEFAULT);
    if (ofDefault != null) {
      runs.put(GroupName.DEFAULT, ofDefault);
    }
    this.maintainedGroups = new TreeSet<>(loaded.maintainedGroups());
    this.spec = loaded.spec();
    this.heard = loaded.highWater();
    this.maintenance = loaded.maintenance();
    this.clean = loaded.clean();
    this.highWater = loaded.highWater();
    this.marks = new TreeMap<>(loaded.groups());
    this.durable = loaded.groups();
    this.replicas = new TreeMap<>(loaded.replicas());
    this.durableReplicas = loaded.replicas();
  }

  /** The group's marks as they shall be on disk. */
  public Marks marks(GroupName group) {
    return marks.getOrDefault(group, Marks.FRESH);
  }

  /** The group's marks as they are on disk. */
  public Marks durable(GroupName group) {
    return durable.getOrDefault(group, Marks.FRESH);
  }

  /** Saves a group's marks. The highest epoch never falls: the elector raises it too. */
  public void mark(GroupName group, Marks next) {
    Marks merged = new Marks(next.highest().max(marks(group).highest()), next.dead(), next.held());
    changed |= !merged.equals(marks.put(group, merged));
  }

  /** The record of the group's replica as it shall be on disk. */
  public DataRecord data(GroupName group) {
    return replicas.getOrDefault(group, DataRecord.NONE);
  }

  /** The record of the group's replica as it is on disk. */
  public DataRecord durableData(GroupName group) {
    return durableReplicas.getOrDefault(group, DataRecord.NONE);
  }

  /** Saves the record of a group's replica. Only version 2 of the file can hold one. */
  public void markData(GroupName group, DataRecord next) {
    if (!next.equals(data(group))) {
      replicas.put(group, next);
      changed = true;
      heard(HighWater.ofLevel(FeatureLevel.GROUPS));
    }
  }

  /** The epoch must be above the highest that was seen. */
  public void saw(GroupName group, Epoch epoch) {
    Marks known = marks(group);
    mark(group, new Marks(epoch, known.dead(), known.held()));
  }

  /**
   * Whether it may be confirmed: the epoch, its W and whose it is are on disk, and that time does not end
   * it if so. If not, they are on their way. That time may end it again need not be: until that is written
   * down this elector would only be stricter after a start.
   */
  public boolean remembers(ConfirmAsk ask, Pledge pledge) {
    GroupName group = ask.group();
    Duration electorWait = ask.timing().electorWait();
    boolean known =
        !ask.epoch().isAfter(durable(group).highest())
            && saved != null
            && electorWait.compareTo(saved.highWater().electorWait()) <= 0
            && covers(saved.pledges().get(group), pledge)
            // Another that is just being written would be what a start finds.
            && (underWay == null || covers(underWay.pledges().get(group), pledge));
    if (!known) {
      saw(group, ask.epoch());
      heard(new HighWater(ask.epoch(), electorWait));
    }
    pledge(group, pledge);
    return known;
  }

  private static boolean covers(@Nullable Pledge saved, Pledge pledge) {
    return saved != null
        && saved.epoch().equals(pledge.epoch())
        && saved.holder().equals(pledge.holder())
        && (!pledge.arming().pinned() || saved.arming().equals(pledge.arming()));
  }

  /** Something is agreed, or about to be. */
  public void heard(HighWater of) {
    changed |= !of.isWithin(heard);
    heard = heard.max(of);
  }

  /**
   * The guards of this boot began to end an epoch of which the state file may know nothing, if somebody has
   * removed it: they take no epoch up to that one any more, so none is to be granted.
   */
  public void latched(GroupName group, Epoch epoch) {
    if (epoch.isAfter(marks(group).highest())) {
      saw(group, epoch);
      heard(new HighWater(epoch, heard.electorWait()));
    }
  }

  /** What this node will know whatever becomes of its journal (SAFETY E11). */
  public HighWater highWater() {
    return highWater;
  }

  /** The epoch that the elector promised last, as it shall be on disk. */
  public Epoch pledged(GroupName group) {
    Pledge pledge = pledges.get(group);
    return pledge == null ? Epoch.NONE : pledge.epoch();
  }

  /** What the elector promises for the group. */
  public void pledge(GroupName group, Pledge pledge) {
    changed |= !pledge.equals(pledges.put(group, pledge));
  }

  /** What was declared when this elector last knew it; see {@link DurableState#spec}. */
  public ClusterSpec spec() {
    return spec;
  }

  public void markSpec(ClusterSpec next) {
    changed |= !next.equals(spec);
    spec = next;
  }

  /** Whether the whole cluster was in maintenance when this node last heard a leader. */
  public boolean isMaintained() {
    return maintenance;
  }

  /** Whether the cluster was, or this group on this node. */
  public boolean isMaintained(GroupName group) {
    return maintenance || maintainedGroups.contains(group);
  }

  public void markMaintained(boolean on) {
    changed |= on != maintenance;
    maintenance = on;
  }

  /** Maintenance of one group on this node. It does not replace {@link #markMaintained(boolean)}. */
  public void markMaintained(GroupName group, boolean on) {
    changed |= on ? maintainedGroups.add(group) : maintainedGroups.remove(group);
  }

  /** This run may leave something behind from now on, or (at its end) leaves nothing. */
  public void markClean(boolean clean) {
    changed |= clean != this.clean;
    this.clean = clean;
  }

  /**
   * From now on a held epoch of the group is this run's, and this is what it may leave. Only version 2 of the
   * file can say so of a named group, and it is written from this save on.
   */
  public void markThisRun(GroupName group, Traces traces) {
    GroupRun run = new GroupRun(self, traces);
    changed |= !run.equals(runs.put(group, run));
    if (!group.equals(GroupName.DEFAULT)) {
      heard(HighWater.ofLevel(FeatureLevel.GROUPS));
    }
  }

  /**
   * Nothing of the group is left on this node, so a later run need not clean up after it. Its epochs stay.
   *
   * @throws IllegalStateException if an epoch of it is still held
   */
  public void markCleanedUp(GroupName group) {
    if (!marks(group).held().equals(Epoch.NONE)) {
      throw new IllegalStateException("group " + group + " still holds epoch " + marks(group).held());
    }
    changed |= runs.remove(group) != null;
    markMaintained(group, false);
  }

  /** Whether all that was wanted is on disk. */
  public boolean isSettled() {
    return underWay == null && collect().equals(saved);
  }

  /** Why the last save failed, null if it did not: then no epoch may be taken (SAFETY R1). */
  public @Nullable String failure() {
    return failure;
  }

  /** For how long the disk has not answered; zero while nothing is being saved. */
  public Duration waiting(Moment now) {
    return underWay == null ? Duration.ZERO : now.since(begun);
  }

  /**
   * Whether an epoch that is granted now would be on disk in time, as far as can be known; else it is better
   * granted to another node. A disk may hang for ever and report no failure. Only whether this node is a
   * candidate goes by this: what is held already needs no disk, and must not be lost for a slow one.
   */
  public boolean isPrompt(Moment now) {
    return failure == null && waiting(now).compareTo(patience) <= 0;
  }

  /**
   * Saves what has changed. Called after each event. What could not be saved is tried again every now and
   * then: the file is made anew each time, so an earlier failure says nothing about the next try.
   */
  public void flush(Moment now) {
    boolean rests = failure != null && again != null && now.isBefore(again);
    if (!changed || underWay != null || rests) {
      return;
    }
    again = now.plus(RETRY);
    changed = false;
    DurableState next = collect();
    if (!next.equals(saved)) {
      underWay = next;
      begun = now;
      disk.save(FILE, StateCodec.encode(next), ++ticket);
    }
  }

  public void saved(long which) {
    if (which != ticket || underWay == null) {
      return;
    }
    saved = underWay;
    highWater = underWay.highWater();
    durable = underWay.groups();
    durableReplicas = underWay.replicas();
    underWay = null;
    failure = null;
  }

  /**
   * A save failed.
   *
   * @return whether for another reason than the one before
   */
  public boolean failed(long which, String why) {
    boolean news = !why.equals(failure);
    if (which == ticket) {
      underWay = null;
      saved = null; // it may be there all the same
      changed = true;
      failure = why;
    }
    return news;
  }

  private DurableState collect() {
    SortedMap<GroupName, GroupRun> named = new TreeMap<>(runs);
    GroupRun ofDefault = named.remove(GroupName.DEFAULT);
    return new DurableState(
        self.node().uuid(),
        clean,
        ofDefault == null ? null : ofDefault.incarnation(),
        ofDefault == null ? Traces.NONE : ofDefault.traces(),
        heard,
        maintenance,
        marks,
        pledges,
        named,
        maintainedGroups,
        spec,
        replicas);
  }
}
