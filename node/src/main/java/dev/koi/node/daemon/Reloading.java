package dev.koi.node.daemon;

import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Outcomes;
import dev.koi.node.admin.Owed;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import dev.koi.wire.config.Changed;
import dev.koi.wire.config.OnReload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration again, when it is told to. What can change while the node works does so at
 * once, and moves nobody; for the rest the inside ends in good order and another begins. A file with a
 * mistake changes nothing.
 */
public final class Reloading {

  private final Self self;
  private final ConfigFiles files;
  private final Diary diary;
  private final Supplier<@Nullable String> lost;
  private final List<Waiting> waiting = new ArrayList<>();
  private long ticket;
  private boolean over;

  /** Why the inside ends, and who is told by the next one how that went. */
  private @Nullable Taking taking;

  private final List<Waiting> leaving = new ArrayList<>();

  private record Taking(Reread.Fresh by, String text) {}

  /**
   * Who is answered by the reading of this ticket, or a later one.
   *
   * @param owed how the next inside answers; null: it is told already when this one begins to end
   */
  private record Waiting(
      long ticket, @Nullable Owed owed, Moment until, Consumer<Response> answer) {}

  /**
   * For this daemon.
   *
   * @param lost why no other inside could take up the journal of the store; null: it could
   */
  Reloading(Self self, Gear gear, Supplier<@Nullable String> lost) {
    this.self = self;
    this.files = gear.ports().files();
    this.diary = gear.diary();
    this.lost = lost;
  }

  /** A person's order, which is answered by then; without {@code owed} before this inside ends. */
  public void order(@Nullable String by, @Nullable Owed owed, Moment until, Consumer<Response> answer) {
    if (over) {
      answer.accept(stopping());
      return;
    }
    ticket++;
    waiting.add(new Waiting(ticket, owed, until, answer));
    diary.note(new NodeReason.Rereads("order reconfigure" + (by == null ? "" : ", by " + by)));
    files.read(ticket);
  }

  void signalled(String why) {
    ticket++;
    diary.note(new NodeReason.Rereads(why));
    files.read(ticket);
  }

  /** Whether this inside is to end for another. */
  boolean restarts() {
    return taking != null;
  }

  /** What is to begin in place of this inside; null: nothing. */
  @Nullable Restart restart() {
    if (taking == null) {
      return null;
    }
    List<Owed> owed = new ArrayList<>();
    for (Waiting one : all()) { // also those whose reading is under way: this inside will not hear of it
      if (one.owed() != null) {
        owed.add(one.owed());
      }
    }
    return new Restart(taking.by(), owed, taking.text());
  }

  /** Whose time is over is told so; what was ordered goes on. */
  public void step(Moment now) {
    tellLate(waiting, now);
    tellLate(leaving, now);
  }

  public Moment nextWake(Moment atLatest) {
    Moment next = atLatest;
    for (Waiting one : all()) {
      next = next.min(one.until());
    }
    return next;
  }

  private List<Waiting> all() {
    List<Waiting> all = new ArrayList<>(leaving);
    all.addAll(waiting);
    return all;
  }

  /** The process ends: nothing begins any more. */
  void giveUp() {
    over = true;
    tell(waiting, stopping());
    if (taking != null) {
      tell(leaving, stopping());
      taking = null;
      diary.warn("the changed configuration is not taken up: this daemon ends");
    }
  }

  /**
   * The files were read.
   *
   * @return what counts from now on in place; null: nothing changes in place
   */
  Reread.@Nullable Fresh reread(Event.Reread event) {
    if (over) {
      return null;
    }
    return switch (event.what()) {
      case Reread.Mistakes mistakes -> {
        mistakes.lines().forEach(diary::error);
        diary.note(new NodeReason.NotReloaded());
        String text =
            "the configuration has mistakes, nothing is changed:\n" + String.join("\n", mistakes.lines());
        tell(taken(event.ticket()), Response.refused(Refusal.FAILED, text));
        yield null;
      }
      case Reread.Fresh fresh -> fresh(event.ticket(), fresh);
    };
  }

  private Reread.@Nullable Fresh fresh(long read, Reread.Fresh fresh) {
    fresh.warnings().forEach(diary::warn);
    List<Changed> changes = files.changes(fresh);
    boolean forced = fresh.configuration().node().forceRestart();
    String text = describe(changes, forced);
    if (forced || restarts() || changes.stream().anyMatch(c -> c.effect() == OnReload.RESTART)) {
      String why = restarts() ? null : lost.get();
      if (why != null) {
        String refusal = cannotRestart(why);
        diary.error(refusal);
        tell(taken(read), Response.refused(Refusal.FAILED, refusal));
        return null;
      }
      taking = new Taking(fresh, text);
      for (Waiting one : taken(read)) {
        if (one.owed() == null) {
          one.answer().accept(Response.done(text + "\nthis begins now: koi status shows how it goes"));
        } else {
          leaving.add(one);
        }
      }
      return null;
    }
    diary.note(new NodeReason.Reloaded(text));
    if (!changes.isEmpty()) {
      self.goBy(self.settings().with(fresh));
    }
    tell(taken(read), Response.done(text));
    return changes.isEmpty() ? null : fresh;
  }

  /** Neither the next inside nor, in its place, one like this could begin: koinode would end. */
  private String cannotRestart(String why) {
    return """
        nothing is changed: the inside would have to begin anew, and cannot, for the store here has failed:
          %s
        next: remove the folder store in %s and restart koinode: it joins anew, by the changed file"""
        .formatted(why, self.configuration().node().stateDir());
  }

  private String describe(List<Changed> changes, boolean forced) {
    List<String> said = new ArrayList<>();
    for (Changed change : changes) {
      said.add("  " + change.key() + ": " + change.effect().words());
    }
    if (forced) {
      said.add("  node.force_restart: " + OnReload.RESTART.words());
    }
    if (said.isEmpty()) {
      return self.settings().name() + ": the configuration says what it said before";
    }
    return self.settings().name() + ": the configuration is reloaded\n" + String.join("\n", said);
  }

  private List<Waiting> taken(long read) {
    List<Waiting> due = new ArrayList<>(waiting);
    due.removeIf(w -> w.ticket() > read);
    waiting.removeAll(due);
    return due;
  }

  private static void tellLate(List<Waiting> some, Moment now) {
    List<Waiting> late = new ArrayList<>(some);
    late.removeIf(w -> now.isBefore(w.until()));
    some.removeAll(late);
    tell(late, Outcomes.notInTime());
  }

  private static void tell(List<Waiting> some, Response response) {
    List<Waiting> all = List.copyOf(some);
    some.clear();
    all.forEach(w -> w.answer().accept(response));
  }

  public static Response stopping() {
    return Response.refused(
        Refusal.STOPPING, "this node stops meanwhile; koi status shows how far it is");
  }
}
