package dev.koi.node.guarding;

import dev.koi.core.guard.Leftover;
import dev.koi.core.guard.Removal;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.SuspensionRules;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Diary;
import dev.koi.node.events.EndingWords;
import dev.koi.node.port.Event;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts;
import dev.koi.node.state.Before;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Removes the leftovers of a group ({@code group.leftovers}), and hands over how. Daemon and guards run the
 * same program for it: the one that launches them, which knows no more than the name of what is to go.
 */
final class Clearing {

  /** Launches of this kind count from here on; those of services from 1, of fence agents above these. */
  private static final long FIRST = 1L << 39;

  private static final Duration DIES_WITHIN = Duration.ofSeconds(1);

  private final Scripts scripts;
  private final Diary diary;
  private final GroupName group;
  private GuardedGroup settings;
  private List<Leftover> ofServices = List.of();
  private Removal removal;
  private boolean inherited;
  private long launch = FIRST;

  /** Killed once: the launcher goes on with it by itself. */
  private long killed;

  /**
   * Of a daemon that begins.
   *
   * @param before if it ended uncleanly it may have left something, also what the files do not name any more
   */
  Clearing(GroupName group, GuardedGroup settings, Scripts scripts, Diary diary, Before before) {
    this.settings = settings;
    this.scripts = scripts;
    this.diary = diary;
    this.group = group;
    Set<Leftover> left = new LinkedHashSet<>(leftovers());
    before.traces().leftovers().forEach(name -> left.add(Leftover.named(name)));
    this.removal = before.unclean() ? Removal.of(List.copyOf(left)) : Removal.DONE;
    this.inherited = before.unclean();
  }

  void configure(GuardedGroup next) {
    settings = next;
  }

  /**
   * Takes those of the group's services. An address or unit that they name no more has gone with its
   * service, and may be another group's by the end of the epoch.
   */
  void services(List<Leftover> next) {
    List<Leftover> dropped = new ArrayList<>(ofServices);
    ofServices = next;
    dropped.removeIf(each -> each.kind() == Leftover.Kind.MOUNT || leftovers().contains(each));
    if (!dropped.isEmpty() && !inherited && !isBusy()) {
      removal = Removal.of(removal.left().stream().filter(each -> !dropped.contains(each)).toList());
    }
  }

  private List<Leftover> leftovers() {
    return ofServices.isEmpty()
        ? settings.leftovers()
        : Stream.concat(settings.leftovers().stream(), ofServices.stream()).distinct().toList();
  }

  /** What may be there now, also what the files name no more. */
  List<String> expected() {
    return removal.left().stream().map(Leftover::name).toList();
  }

  /** Whether a suspension of these services removes or freezes all that may be there. */
  boolean allowsSuspension(@Nullable RunnerState services) {
    return services != null
        && removal.left().stream().allMatch(each -> SuspensionRules.covers(services, each));
  }

  /** Takes what a predecessor {@link #expected}. */
  void resume(List<String> names) {
    removal = Removal.of(names.stream().map(Leftover::named).toList());
  }

  /** Something may be promoted from now on. */
  void expect() {
    inherited = false;
    Set<Leftover> all = new LinkedHashSet<>(removal.left()); // also what the files name no more
    all.addAll(leftovers());
    boolean expected = removal.left().size() == all.size() && removal.failure() == null;
    if (!expected && removal.begun() == null) {
      removal = Removal.of(List.copyOf(all));
    }
  }

  /** Whether they are those of the run before: nothing was promoted since. */
  boolean isInherited() {
    return inherited;
  }

  /** Whether a removal is under way or has failed. */
  boolean isBusy() {
    return !removal.isDone() && (removal.begun() != null || removal.failure() != null);
  }

  boolean isDone() {
    return removal.isDone();
  }

  /** Why something is still there, null if nothing failed. */
  @Nullable String failure() {
    return removal.failure();
  }

  /** Others have removed all of it. */
  void done() {
    removal = Removal.DONE;
  }

  /** It is time to remove them. */
  void step(Moment now) {
    Leftover next = removal.next(now);
    if (next != null) {
      removal = removal.begun(now);
      String label = "removal of " + removal.batchName();
      scripts.launch(
          new Scripts.Launch(++launch, command(removal.batch()), "/", Map.of(), label, null, true));
    } else if (removal.isOverdue(patience().plus(DIES_WITHIN), now)) {
      fail("it outlives SIGKILL, as what waits for a hung disk does", now);
    } else if (killed != launch && removal.isOverdue(patience(), now)) {
      killed = launch;
      scripts.kill(Set.of(launch));
    }
  }

  private void fail(String why, Moment now) {
    Removal failed = removal.failed(why, now);
    if (!Objects.equals(failed.failure(), removal.failure())) {
      diary.warn(group + ": a leftover cannot be removed: " + failed.failure());
    }
    removal = failed;
  }

  private Duration patience() {
    return removal.isDone() ? settings.removalTimeout() : patience(removal.batch());
  }

  /** No signal ends an unmount that writes, and giving it up may get the machine fenced. */
  private Duration patience(List<Leftover> batch) {
    boolean flushes = batch.getFirst().kind() == Leftover.Kind.MOUNT;
    return settings.removalTimeout().plus(flushes ? Leftover.FLUSH_TIME : Duration.ZERO);
  }

  /**
   * A program ended.
   *
   * @return whether it was one of these
   */
  boolean ended(Event.Ended end, Moment now) {
    boolean mine = end.launch() > FIRST && end.launch() <= launch;
    if (mine && end.launch() == launch && removal.begun() != null) {
      if (end.report().ending().equals(new Ending.Exited(0))) {
        removal = removal.gone();
      } else {
        fail(EndingWords.of(end.report()), now);
      }
    }
    return mine;
  }

  /**
   * What a guard runs for the same.
   *
   * @param first a number that no service has, nor any above it
   */
  List<Guards.Program> programs(int first) {
    List<Guards.Program> programs = new ArrayList<>();
    for (List<Leftover> batch : Removal.batches(leftovers())) {
      programs.add(
          new Guards.Program(
              Guards.Use.LEFTOVER,
              first + programs.size(),
              batch.getFirst().rank(),
              settings.removalTimeout(),
              command(batch),
              "/",
              Map.of()));
    }
    return programs;
  }

  private static List<String> command(List<Leftover> batch) {
    return Stream.concat(Stream.of(Scripts.LAUNCHER, "remove"), batch.stream().map(Leftover::name)).toList();
  }
}
