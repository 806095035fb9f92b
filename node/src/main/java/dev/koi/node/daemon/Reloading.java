package dev.koi.node.daemon;

import dev.koi.config.Changed;
import dev.koi.config.OnReload;
import dev.koi.config.Problem;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Declaration;
import dev.koi.node.admin.GroupDeclarer;
import dev.koi.node.admin.Outcomes;
import dev.koi.node.admin.Owed;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration again, when it is told to. What can change while the node works does so at
 * once, and moves nobody; for the rest the inside ends in good order and another begins. A file with a
 * mistake changes nothing.
 */
public final class Reloading {

  private static final int MAX_WARNINGS = 20;

  private static final String SERVICE_CONF_HINT =
      "\nAn edited service.conf needs no reload: koinode reads it at once, and `koi status` says if"
          + " the change waits for a restart.";

  private final Self self;
  private final ConfigFiles files;
  private final Diary diary;
  private final GroupDeclarer declarer;
  private final Supplier<@Nullable String> lost;
  private final Supplier<@Nullable String> restartRefusal;
  private final List<Waiting> waiting = new ArrayList<>();
  private long ticket;
  private long arrived;
  private long lastRead;
  private boolean over;

  /** Why the inside ends, and who is told by the next one how that went. */
  private @Nullable Taking taking;

  private final List<Waiting> leaving = new ArrayList<>();

  /** A reading that counts only once the leader has agreed to its groups. */
  private @Nullable Declaring declaring;

  /** The latest reading that arrived meanwhile. */
  private Event.@Nullable Reread queued;

  private record Declaring(long ticket, Reread.Fresh fresh, Declaration declaration) {}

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
   * @param restartRefusal the whole answer while a restart would do harm; null: it would not
   */
  Reloading(
      Self self, ConfigFiles files, Diary diary, GroupDeclarer declarer, Supplier<@Nullable String> lost,
      Supplier<@Nullable String> restartRefusal) {
    this.self = self;
    this.files = files;
    this.diary = diary;
    this.declarer = declarer;
    this.lost = lost;
    this.restartRefusal = restartRefusal;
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

  /** From an order or signal until its result counts. */
  boolean isBusy() {
    return lastRead < ticket || declaring != null || queued != null || restarts();
  }

  /** Whether files are being read, or were read and do not count yet. */
  boolean hasReadingUnderWay() {
    return arrived < ticket || declaring != null || queued != null || restarts();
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
      diary.warn("the changed configuration is not applied: this daemon is stopping");
    }
  }

  /**
   * The files were read.
   *
   * @return what counts from now on in place; null: nothing changes in place
   */
  Reread.@Nullable Fresh reread(Event.Reread event, Moment now) {
    arrived = Math.max(arrived, event.ticket());
    lastRead = Math.max(lastRead, event.ticket());
    if (over) {
      return null;
    }
    if (declaring != null) {
      queued = event;
      return null;
    }
    return switch (event.what()) {
      case Reread.Mistakes mistakes -> {
        mistakes.lines().forEach(diary::error);
        diary.note(new NodeReason.NotReloaded());
        String text =
            "the configuration has errors, nothing is changed:\n" + String.join("\n", mistakes.lines());
        tell(taken(event.ticket()), Response.refused(Refusal.FAILED, text));
        yield null;
      }
      case Reread.Fresh fresh -> declare(event.ticket(), fresh, now);
    };
  }

  private Reread.@Nullable Fresh declare(long read, Reread.Fresh fresh, Moment now) {
    Problem misspelt = declarer.misspeltGroup(files.review(), fresh.stated().review());
    if (misspelt != null) {
      return reread(new Event.Reread(read, new Reread.Mistakes(List.of(misspelt.toString()))), now);
    }
    fresh.warnings().forEach(diary::warn);
    if (restarts()) {
      return fresh(read, fresh, List.of()); // this inside may have ended before the leader answers
    }
    Declaration declaration = declarer.reconfigure(fresh.configuration(), now);
    if (declaration == null) {
      String why = declarer.whyUndeclared(fresh.configuration(), now);
      return fresh(read, fresh, why == null ? List.of() : List.of(why));
    }
    declaring = new Declaring(read, fresh, declaration);
    return null;
  }

  /** Whether {@link #resume} has something to do. */
  boolean canResume() {
    return !over && (declaring == null ? queued != null : declaring.declaration().outcome() != null);
  }

  /** Goes on with a reading that has waited; returns the same as {@link #reread}. */
  Reread.@Nullable Fresh resume(Moment now) {
    Declaring done = declaring;
    if (done == null) {
      Event.Reread next = Objects.requireNonNull(queued);
      queued = null;
      return reread(next, now);
    }
    declaring = null;
    Declaration.Outcome outcome = Objects.requireNonNull(done.declaration().outcome());
    Refusal refusal = outcome.refusal();
    if (refusal == null) {
      return fresh(done.ticket(), done.fresh(), outcome.lines());
    }
    outcome.lines().forEach(diary::error);
    diary.note(new NodeReason.NotReloaded());
    String text = "the running configuration stays:\n" + String.join("\n", outcome.lines());
    tell(taken(done.ticket()), Response.refused(refusal, text));
    return null;
  }

  private Reread.@Nullable Fresh fresh(long read, Reread.Fresh fresh, List<String> groupNotes) {
    List<Changed> changes = files.changes(fresh);
    boolean forced = fresh.configuration().node().forceRestart();
    String text = describe(changes, forced, groupNotes);
    if (forced || restarts() || changes.stream().anyMatch(c -> c.effect() == OnReload.RESTART)) {
      String why = restarts() ? null : lost.get();
      String refusal = why != null ? cannotRestart(why) : restarts() ? null : restartRefusal.get();
      if (refusal != null) {
        diary.error(refusal);
        tell(taken(read), Response.refused(Refusal.FAILED, refusal));
        return null;
      }
      taking = new Taking(fresh, text + warnings(fresh));
      for (Waiting one : taken(read)) {
        if (one.owed() == null) {
          one.answer().accept(Response.done(text + warnings(fresh)
              + "\nthe restart is under way: koi status shows its progress"));
        } else {
          leaving.add(one);
        }
      }
      return null;
    }
    diary.note(new NodeReason.Reloaded(text));
    if (!changes.isEmpty()) {
      self.goBy(self.settings().with(fresh));
    } else {
      files.unchanged(fresh);
    }
    String hint = changes.isEmpty() && groupNotes.isEmpty() ? SERVICE_CONF_HINT : "";
    tell(taken(read), Response.done(text + hint + warnings(fresh)));
    return changes.isEmpty() ? null : fresh;
  }

  /** The lines to append to an answer, which must fit into one message. */
  private static String warnings(Reread.Fresh fresh) {
    StringBuilder lines = new StringBuilder();
    fresh.warnings().stream().limit(MAX_WARNINGS).forEach(line -> lines.append('\n').append(line));
    if (fresh.warnings().size() > MAX_WARNINGS) {
      lines.append("\n`koi config check` lists the other warnings");
    }
    return lines.toString();
  }

  /** Neither the next inside nor, in its place, one like this could begin: koinode would end. */
  private String cannotRestart(String why) {
    return """
        nothing is changed: the inside would have to begin anew, and cannot, for the store here has failed:
          %s
        next: remove the folder store in %s and restart koinode: it joins anew, by the changed file"""
        .formatted(why, self.configuration().node().stateDir());
  }

  private String describe(List<Changed> changes, boolean forced, List<String> groupNotes) {
    List<String> said = new ArrayList<>();
    List<String> sections = new ArrayList<>();
    for (Changed change : changes) {
      if (change.key().startsWith(Changed.GROUP_SECTION)) {
        sections.add(change.key().substring(Changed.GROUP_SECTION.length()));
      } else {
        said.add("  " + change.key() + ": " + change.effect().words());
      }
    }
    groupNotes.forEach(note -> said.add("  " + note));
    if (!sections.isEmpty()) {
      said.add("  group sections taken up on this node: " + String.join(", ", sections));
    }
    if (forced) {
      said.add("  node.force_restart: " + OnReload.RESTART.words());
    }
    if (said.isEmpty()) {
      return self.settings().name() + ": the configuration is unchanged in koi.conf";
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
        Refusal.STOPPING, "this node is stopping; koi status shows the progress");
  }
}
