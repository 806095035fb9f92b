package dev.koi.node.state;

import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.GroupRun;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Marks;
import dev.koi.core.agreed.Pledge;
import dev.koi.core.agreed.Traces;
import dev.koi.core.guard.Remains;
import dev.koi.core.message.Message.Released;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.node.base.Settings;
import dev.koi.node.port.DamagedFile;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Ports;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.NewerState;
import dev.koi.wire.state.StateCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What the run before left on disk. */
public final class EarlierRun {

  private EarlierRun() {}

  /**
   * What it knew; a fresh state if there was no run.
   *
   * @throws IOException if the state cannot be read, or is damaged
   */
  public static DurableState load(Settings settings, Ports ports) throws IOException {
    try {
      byte[] saved = ports.disk().read(Memory.FILE);
      return saved == null ? fresh(settings, ports.entropy()) : StateCodec.decode(saved);
    } catch (NewerState e) {
      throw new IOException(
          "the state file of this node was written by a newer koi (" + e.getMessage()
              + ")\nnext: install the newer koi again, and keep the file",
          e);
    } catch (DamagedFile | DamagedState e) {
      throw new IOException(
          "the state of this node is damaged and is not guessed at: " + e.getMessage()
              + "\nnext: boot this machine, so that none of its services runs; then remove "
              + settings.configuration().node().stateDir() + "/" + Memory.FILE + " and start again",
          e);
    }
  }

  private static DurableState fresh(Settings settings, Entropy entropy) {
    UUID drawn = new UUID(entropy.draw(), entropy.draw());
    Duration mute = settings.configuration().time().lease().electorWait();
    HighWater none = new HighWater(Epoch.NONE, mute);
    boolean maintained = settings.configuration().node().maintenance(); // until a leader says otherwise
    return new DurableState(
        drawn, true, null, Traces.NONE, none, maintained, new TreeMap<>(), new TreeMap<>());
  }

  /** The groups that it may have left something of, whether or not they are configured now (R7). */
  public static SortedSet<GroupName> groups(DurableState loaded) {
    SortedSet<GroupName> groups = new TreeSet<>(loaded.namedRuns().keySet());
    if (loaded.lastRun() != null) {
      groups.add(GroupName.DEFAULT);
    }
    groups.removeIf(group -> loaded.clean() && held(loaded, group) == null);
    return groups;
  }

  /** Whether any group may still be promoted. */
  public static boolean lives(DurableState loaded, UUID boot, @Nullable Guards guards) {
    return groups(loaded).stream().anyMatch(group -> of(loaded, group, boot, guards).lives());
  }

  /**
   * How it ended for one group. No service lives longer than its boot, nor than the guards that have ended
   * its epoch.
   *
   * @param boot that of this run
   */
  public static Before of(DurableState loaded, GroupName group, UUID boot, @Nullable Guards guards) {
    GroupRun run = loaded.run(group);
    Traces traces = run == null ? Traces.NONE : run.traces();
    Released held = held(loaded, group);
    if (held == null) {
      Traces place = new Traces(Set.of(), Set.of(), traces.folder(), traces.type());
      return new Before(!loaded.clean(), null, false, place);
    }
    boolean lives = held.holder().boot().equals(boot);
    for (Guards.Earlier earlier : guards == null ? List.<Guards.Earlier>of() : guards.earlier()) {
      lives &= !earlier.group().equals(group) || !earlier.isEnded() || !earlier.epoch().equals(held.epoch());
    }
    return new Before(!loaded.clean(), held, lives, lives ? traces : traces.withoutServices());
  }

  /**
   * The epochs that it held when it ended, in this boot and outside maintenance. None for a damaged state,
   * with which {@link #load} refuses to start.
   *
   * @throws IOException if the state cannot be read
   */
  public static SortedMap<GroupName, Epoch> heldUnderLeases(Disk disk, UUID boot) throws IOException {
    SortedMap<GroupName, Epoch> epochs = new TreeMap<>();
    try {
      byte[] saved = disk.read(Memory.FILE);
      if (saved == null) {
        return epochs;
      }
      DurableState state = StateCodec.decode(saved);
      for (GroupName group : groups(state)) {
        Released held = held(state, group);
        if (held != null && !state.maintenance(group) && held.holder().boot().equals(boot)) {
          epochs.put(group, held.epoch());
        }
      }
      return epochs;
    } catch (DamagedFile | DamagedState _) {
      return epochs;
    }
  }

  /** What it held of a group when it ended, null if nothing. */
  private static @Nullable Released held(DurableState loaded, GroupName group) {
    Marks marks = loaded.groups().get(group);
    GroupRun run = loaded.run(group);
    return marks == null || run == null || marks.held().equals(Epoch.NONE)
        ? null
        : new Released(group, marks.held(), run.incarnation());
  }

  /**
   * How long an elector confirms nothing: the longest W of what it promised last (B1). What was before these
   * had ended when it promised them, however long it could have lasted. A later epoch it only heard of, since
   * a store confirmed that, or other electors: then it was any that was ever granted.
   *
   * @param own W of this node's own file, for one that has lost what it promised
   */
  public static Duration mute(DurableState loaded, Duration own) {
    Duration longest = own;
    Epoch promised = Epoch.NONE;
    for (Pledge pledge : loaded.pledges().values()) {
      longest = longer(longest, pledge.timing().electorWait());
      promised = promised.max(pledge.epoch());
    }
    HighWater heard = loaded.highWater();
    // Each group counts its own epochs, so with several the highest says nothing about any one of them.
    boolean several = loaded.groups().keySet().stream().anyMatch(group -> !group.equals(GroupName.DEFAULT));
    return several || heard.epoch().isAfter(promised) ? longer(longest, heard.electorWait()) : longest;
  }

  private static Duration longer(Duration a, Duration b) {
    return a.compareTo(b) > 0 ? a : b;
  }

  /** The highest epoch of a group that its guards ended, {@link Epoch#NONE} if none. */
  public static Epoch ended(@Nullable Guards guards, GroupName group) {
    Epoch latest = Epoch.NONE;
    for (Guards.Earlier earlier : guards == null ? List.<Guards.Earlier>of() : guards.earlier()) {
      latest = earlier.group().equals(group) ? latest.max(earlier.latch()) : latest;
    }
    return latest;
  }

  /**
   * What it left promoted of a group whose epoch nobody has ended.
   *
   * @param held by its own state
   */
  public static Remains remains(@Nullable Guards guards, GroupName group, Epoch held) {
    Remains left = Remains.NONE;
    for (Guards.Earlier earlier : guards == null ? List.<Guards.Earlier>of() : guards.earlier()) {
      if (earlier.group().equals(group)) {
        left = Remains.of(earlier.epoch(), earlier.isEnded(), earlier.armed(), held);
      }
    }
    return left;
  }
}
