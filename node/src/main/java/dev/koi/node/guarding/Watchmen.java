package dev.koi.node.guarding;

import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Timing;
import dev.koi.core.status.OptionalPrivilege;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The two guards beside this daemon, whatever they hold: what they lack, whether they are there, and what
 * they tell the electors when the daemon is gone.
 */
public final class Watchmen {

  private static final String ABOUT_DEVICE = "the watchdog device: ";

  private final Self self;
  private final Diary diary;
  private final Sealed sealed;
  private final @Nullable Guards guards;

  /** What each said that it lacks. */
  private final List<List<String>> missing = new ArrayList<>(List.of(List.of(), List.of()));

  private @Nullable String lost;
  private @Nullable String deviceComplaint;
  private long worded = -1;
  private @Nullable Moment woke;

  /** Null: not read yet in this event. */
  private Guards.@Nullable Watch watch;

  public Watchmen(Self self, @Nullable Guards guards, Diary diary, Sealed sealed) {
    this.self = self;
    this.diary = diary;
    this.guards = guards;
    this.sealed = sealed;
  }

  /** A new event begins. The guards' state is read once in each, however many groups ask for it. */
  public void invalidate() {
    watch = null;
  }

  /** The daemon has stood still until now. Pauses in a row count as one. */
  public void paused(Moment now) {
    Duration budget = self.configuration().time().lease().budget();
    woke = woke == null || now.since(woke).compareTo(budget.multipliedBy(2)) > 0 ? now : woke;
  }

  /** Whether guards that stood still with the daemon may not have beaten yet (SAFETY G1). */
  boolean mayBeWaking(Duration budget, Moment now) {
    return woke != null && now.since(woke).compareTo(budget.dividedBy(2)) < 0;
  }

  /** How the guards are; null if there are none. */
  public Guards.@Nullable Watch watch(Moment now) {
    return guards == null ? null : read(guards, now);
  }

  private Guards.Watch read(Guards from, Moment now) {
    if (watch == null) {
      watch = from.watch(now);
    }
    return watch;
  }

  /** Grows when the release tickets must be sealed again. */
  public long ticketRevision() {
    return sealed.revision();
  }

  @Nullable Guards guards() {
    return guards;
  }

  Sealed sealed() {
    return sealed;
  }

  /** A guard says something that is not about a group. */
  public void word(GuardWord word) {
    switch (word) {
      case GuardWord.Hello hello -> {
        List<String> known = lacks();
        missing.set(hello.guard(), hello.missing());
        lacks().stream()
            .filter(line -> !known.contains(line))
            .map(Watchmen::describeLack)
            .forEach(diary::warn);
        lost = null;
      }
      case GuardWord.Said said -> log(said);
      case GuardWord.Lost gone -> {
        diary.error("guard " + gone.guard() + " is lost: " + gone.why());
        lost = gone.forGood() ? gone.why() : lost;
      }
      case GuardWord.Armed _, GuardWord.Refused _, GuardWord.Disarmed _, GuardWord.Entered _ -> {}
      case GuardWord.SuspensionChanged _, GuardWord.DiskWait _ -> {}
    }
  }

  private static String describeLack(String line) {
    String optional = OptionalPrivilege.describeGuardLine(line);
    return optional == null ? "the guards could not set up " + line : optional;
  }

  private void log(GuardWord.Said said) {
    String text = said.text();
    String line = "guard " + said.guard() + ": " + text;
    if (text.startsWith(ABOUT_DEVICE)) {
      deviceComplaint = text;
      diary.warn(line);
    } else if (text.startsWith("last_resort: ") || text.contains(" did not run: ")) {
      diary.error(line);
    } else {
      diary.info(line);
    }
  }

  /** Why the watchdog device is not fed, as a guard reported it; null if it is fed, or none did. */
  public @Nullable String deviceTrouble(Moment now) {
    if (guards != null && read(guards, now).device() != null) {
      deviceComplaint = null;
    }
    return deviceComplaint;
  }

  /** What they say for a dead daemon is kept up to date (SAFETY G4). */
  public void step() {
    long revision = sealed.revision();
    if (guards != null && revision != worded) {
      worded = revision;
      guards.words(sealed.gone(), self.electorWait());
    }
  }

  /** This daemon has ended in good order: nothing is promoted here any more. */
  public void dismiss() {
    if (guards != null) {
      guards.end();
    }
  }

  /** What they can do for a lease, as the electors are told. */
  public Safeguards safeguards(Moment now) {
    Timing lease = self.configuration().time().lease();
    if (!self.isRunner()) {
      return Safeguards.NONE.asking(lease.kind()); // what it would grant, were it to lead
    }
    Safeguards able =
        guards == null ? Safeguards.OFF : read(guards, now).safeguards(lease.budget());
    return able.asking(lease.kind());
  }

  /** What they were not allowed, and why: they do without. */
  public List<String> lacks() {
    return missing.stream()
        .flatMap(List::stream)
        .filter(line -> !line.endsWith(": the other guard says why"))
        .distinct()
        .toList();
  }

  /** Why nothing can be promoted here now; null if they are both there. */
  public @Nullable String absence(Moment now) {
    if (guards == null || read(guards, now).complete()) {
      return null;
    }
    return lost == null ? "a guard is missing or late" : "a guard cannot be started: " + lost;
  }
}
