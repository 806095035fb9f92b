package dev.koi.sim.guard;

import dev.koi.core.guard.GuardPhase;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Guards.Use;
import dev.koi.node.port.Scripts.Tree;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a guard takes the services of a group down, step by step ("What a guard does" in guard/README.md).
 * Times are since t0.
 */
final class Takedown {

  /** What is being done. */
  private enum Stage {
    NONE(false),
    DEMOTE_ALL(false),
    KILL_PROMOTED(false),
    DEMOTE_AGAIN(false),
    ASK_ALL(false),
    CLEAR(false),
    KILL_ALL(true),
    CUT_CLEAR(true),
    CUT_DEMOTE(true),
    CLEAR_AGAIN(true),
    CUT_STOP(true),
    CLEAR_LAST(true),
    REST(true);

    private final boolean isOfCut;

    Stage(boolean isOfCut) {
      this.isOfCut = isOfCut;
    }
  }

  private static final int MOST_TRIES = 10;

  private final Vigil vigil;
  private final Guards.Handover what;
  private final List<Job> jobs;
  private Stage stage = Stage.NONE;
  private Duration begun = Duration.ZERO;
  private Duration end = Duration.ZERO;
  private boolean emptied;

  /** The time-out of a script that follows another counts from here, as in the real guard. */
  private Duration lastStep = Duration.ZERO;

  /** Not all could be stopped. */
  private boolean hasFailed;

  /** A promote was at work beside the demote: once it is dead, demote again. */
  private boolean isTwice;

  /** Cuts that could not be confirmed in time: each next one takes longer. */
  private int tries;

  Takedown(Vigil vigil, Guards.Handover what) {
    this.vigil = vigil;
    this.what = what;
    TreeMap<Integer, Job> byService = new TreeMap<>();
    for (Guards.Program program : what.duties().programs()) {
      Job job = byService.computeIfAbsent(program.service(), _ -> new Job(program.rank()));
      job.programs.put(program.use(), program);
    }
    jobs = List.copyOf(byService.values());
  }

  boolean hasBegun() {
    return stage != Stage.NONE;
  }

  /** What runs is killed; next time it is done from the beginning. */
  void stop() {
    enter(Stage.NONE);
  }

  void recover() {
    if (vigil.phase() == GuardPhase.UNCONFIRMED) {
      jobs.forEach(Job::killUnlessLasting);
      restart();
    }
  }

  /** Next time it is done from the beginning; what runs is killed then. */
  void restart() {
    stage = Stage.NONE;
  }

  boolean isBusy() {
    return stage != Stage.NONE && jobs.stream().anyMatch(job -> job.verdict == null);
  }

  void rest() {
    stage = Stage.REST;
  }

  /** The trees were found empty. */
  void emptied() {
    emptied = true;
  }

  boolean isEmptied() {
    return emptied;
  }

  /** A cut takes one stage a turn; an orderly demotion goes as far as it can. */
  void advance(Duration elapsed) {
    lastStep = elapsed;
    Stage before;
    do {
      before = stage;
      step(elapsed);
    } while (stage != before && !stage.isOfCut);
  }

  /** Between two stages of a repeated cut: a small part of its time. */
  Duration pause(Duration longest) {
    boolean rests = stage == Stage.NONE || stage == Stage.REST;
    return rests ? longest : Vigil.least(longest, end.minus(begun).dividedBy(32));
  }

  private void step(Duration elapsed) {
    if (vigil.phase() == GuardPhase.DEMOTING && stage == Stage.NONE) {
      isTwice = vigil.isPromoting();
      enter(Stage.DEMOTE_ALL);
    }
    if (vigil.isCut() && !stage.isOfCut) {
      beginCut(elapsed);
    }
    Duration half = begun.plus(end.minus(begun).dividedBy(2));
    switch (stage) {
      case DEMOTE_ALL -> inOrder(elapsed, Stage.KILL_PROMOTED);
      case KILL_PROMOTED -> {
        if (!vigil.empty(tree -> tree == Tree.PROMOTED)) {
          enter(isTwice ? Stage.DEMOTE_AGAIN : Stage.ASK_ALL);
        }
      }
      case DEMOTE_AGAIN -> inOrder(elapsed, Stage.ASK_ALL);
      case ASK_ALL -> inOrder(elapsed, Stage.CLEAR);
      case CLEAR -> clear(elapsed);
      case KILL_ALL -> {
        Duration quarter = begun.plus(half.minus(begun).dividedBy(2));
        if (emptied || elapsed.compareTo(quarter) >= 0) {
          enter(Stage.CUT_CLEAR);
        }
      }
      case CUT_CLEAR -> inAnyCase(elapsed, half, what.crashOnly() ? Stage.CLEAR_LAST : Stage.CUT_DEMOTE);
      case CUT_DEMOTE -> {
        if (run(elapsed, half, false) != null) {
          vigil.empty(tree -> tree == Tree.EMERGENCY);
          enter(Stage.CLEAR_AGAIN);
        }
      }
      // Before a stop that may take all that is left.
      case CLEAR_AGAIN -> inAnyCase(elapsed, half.plus(end.minus(half).dividedBy(4)), Stage.CUT_STOP);
      case CUT_STOP -> {
        Boolean good = run(elapsed, end, false);
        if (good != null) {
          hasFailed = !good;
          enter(Stage.CLEAR_LAST);
        }
      }
      case CLEAR_LAST -> {
        Boolean good = run(elapsed, end, false);
        if (good != null) {
          conclude(elapsed, good);
        }
      }
      case REST -> {
        if (elapsed.compareTo(begun.plus(what.retry())) >= 0) {
          beginCut(elapsed);
        }
      }
      case NONE -> {}
    }
  }

  private void inOrder(Duration elapsed, Stage then) {
    Boolean good = run(elapsed, what.timing().hard(), true);
    if (good != null && good) {
      enter(then);
    } else if (good != null) {
      vigil.move(GuardPhase.DEMOTING, GuardPhase.CUTTING);
    }
  }

  /** What fails now is tried again, or tells at the end. */
  private void inAnyCase(Duration elapsed, Duration until, Stage then) {
    if (run(elapsed, until, false) != null) {
      enter(then);
    }
  }

  private void clear(Duration elapsed) {
    Boolean good = run(elapsed, what.timing().hard(), true);
    vigil.latch();
    if (good != null) {
      vigil.move(GuardPhase.DEMOTING, good ? GuardPhase.CONFIRMED : GuardPhase.CUTTING);
    }
  }

  private void beginCut(Duration elapsed) {
    tries += vigil.phase() == GuardPhase.UNCONFIRMED && tries < MOST_TRIES ? 1 : 0;
    begun = elapsed;
    Duration cut = vigil.cutDeadline(what);
    Duration least = elapsed.plus(what.timing().budget().multipliedBy(1L << tries));
    end = cut.compareTo(least) > 0 ? cut : least;
    emptied = false;
    hasFailed = false;
    enter(Stage.KILL_ALL);
  }

  private void conclude(Duration elapsed, boolean good) {
    boolean others = vigil.empty(tree -> tree != Tree.EMERGENCY);
    boolean empty = !vigil.empty(tree -> tree == Tree.EMERGENCY) && !others;
    if (good && !hasFailed && empty) {
      vigil.confirmCut();
    } else if (empty || elapsed.compareTo(end) >= 0) {
      enter(Stage.REST);
    }
  }

  private void enter(Stage next) {
    jobs.forEach(next == Stage.NONE ? Job::kill : Job::killUnlessLasting);
    stage = next;
    for (Job job : jobs) {
      job.isStopped &= next != Stage.DEMOTE_ALL;
      if (next == Stage.CUT_CLEAR) {
        job.isCleared = !job.programs.containsKey(Use.LEFTOVER);
      }
      if (next == Stage.CUT_DEMOTE) {
        job.isDemoted = !job.programs.containsKey(Use.DEMOTE);
        job.isSkipped = !job.isDemoted;
      }
      job.verdict = first(job, next).equals(new Done(true)) ? Boolean.TRUE : null;
    }
  }

  /**
   * Rank after rank.
   *
   * @param hasty one that failed is enough
   * @return whether all went well; null: not yet
   */
  private @Nullable Boolean run(Duration elapsed, Duration until, boolean hasty) {
    boolean bad = jobs.stream().anyMatch(Job::hasFailed);
    List<Job> open = jobs.stream().filter(job -> job.verdict == null).toList();
    if (open.isEmpty() || (bad && hasty)) {
      return !bad;
    }
    int rank = open.stream().filter(job -> !job.isCarried()).mapToInt(job -> job.rank).min().orElse(-1);
    boolean over = elapsed.compareTo(until) >= 0;
    for (Job job : open) {
      if (job.rank != rank && !job.isCarried()) {
        continue;
      }
      if (over && job.isLasting() && elapsed.compareTo(job.until) < 0) {
        job.verdict = Boolean.FALSE;
      } else if (over) {
        job.kill(); // not awaited: it may hang in the kernel
        job.verdict = Boolean.FALSE;
      } else if (job.running == null) {
        follow(job, first(job, stage), elapsed);
      } else if (elapsed.compareTo(job.until) >= 0) {
        job.running.kill.run();
      }
    }
    return null;
  }

  private void follow(Job job, Move move, Duration elapsed) {
    switch (move) {
      case Done(boolean good) -> job.verdict = good;
      case Run(Use use) -> {
        Guards.Program program = job.programs.get(use);
        if (program == null) {
          throw new IllegalStateException("nothing to run for " + use);
        }
        Child child = new Child(use, use == Use.LEFTOVER && (stage.isOfCut || job.rank == 0));
        job.running = child;
        job.isSkipped &= use != Use.DEMOTE;
        job.until = elapsed.plus(program.timeout());
        Tree tree = stage.isOfCut ? Tree.EMERGENCY : Tree.BASE;
        child.kill = vigil.run(program, child.isLasting ? null : tree, code -> ended(job, child, code));
      }
    }
  }

  private void ended(Job job, Child child, int code) {
    if (job.running == child) {
      job.running = null;
      vigil.lookAgain();
      // What was in use when a removal of an earlier stage began may be free now: it runs again.
      if ((child.isLasting && job.verdict != null) || (child.isCarried && code != 0)) {
        job.isCleared = code == 0;
      } else {
        follow(job, next(job, child.use, code), lastStep);
      }
    }
  }

  /** What a service begins a stage with. */
  private static Move first(Job job, Stage stage) {
    return switch (stage) {
      case DEMOTE_ALL -> job.or(Use.DEMOTE, job.or(Use.STOP, new Done(true)));
      case ASK_ALL -> job.or(Use.STATUS, new Done(true));
      case CUT_DEMOTE -> job.or(Use.DEMOTE, new Done(true));
      case DEMOTE_AGAIN ->
          job.isStopped ? new Run(Use.STOP) : job.or(Use.DEMOTE, job.or(Use.STOP, new Done(true)));
      case CUT_STOP -> {
        Move ask = job.isDemoted ? new Done(true) : job.or(Use.STATUS, new Done(true));
        yield job.or(Use.STOP, job.isSkipped ? new Done(false) : ask); // SAFETY R5
      }
      case CLEAR -> job.or(Use.LEFTOVER, new Done(true));
      case CUT_CLEAR, CLEAR_AGAIN, CLEAR_LAST -> job.isCleared ? new Done(true) : new Run(Use.LEFTOVER);
      case NONE, KILL_PROMOTED, KILL_ALL, REST -> new Done(true);
    };
  }

  /** What follows when a program of it has ended. */
  private Move next(Job job, Use ended, int code) {
    return switch (stage) {
      case CUT_STOP -> {
        if (ended == Use.STOP) {
          yield code == 0 ? new Done(true) : job.or(Use.STATUS, new Done(false));
        }
        boolean objects = job.programs.containsKey(Use.STOP) ? code != 91 && code != 92 : code == 90;
        yield new Done(code >= 0 && !objects && !couldNotRun(code));
      }
      case DEMOTE_ALL -> { // SAFETY R5
        job.isStopped = ended == Use.STOP;
        boolean isOver = code == 0 || job.isStopped;
        yield isOver ? new Done(code == 0) : job.or(Use.STOP, new Done(false));
      }
      // It has just worked: now it may find nothing to undo.
      case DEMOTE_AGAIN -> new Done(code >= 0 && !couldNotRun(code));
      case ASK_ALL -> asked(job, ended, code);
      case CLEAR -> new Done(code == 0);
      case CUT_CLEAR, CLEAR_AGAIN, CLEAR_LAST -> {
        job.isCleared = code == 0;
        yield new Done(code == 0);
      }
      case CUT_DEMOTE -> {
        job.isDemoted = code == 0;
        job.isSkipped = couldNotRun(code);
        yield new Done(true);
      }
      case NONE, KILL_PROMOTED, KILL_ALL, REST -> new Done(true);
    };
  }

  /** 126 and 127 are how env and shells report a program that they could not execute. */
  private static boolean couldNotRun(int code) {
    return code == Machine.NOT_STARTED || code == 126 || code == 127;
  }

  /** What a promote did that was still at work is done by now, or never will be. */
  private static Move asked(Job job, Use ended, int code) {
    if (ended == Use.STOP) {
      job.isStopped = true;
      return code == 0 ? job.or(Use.STATUS, new Done(true)) : new Done(false);
    }
    if (job.isStopped) {
      return new Done(code >= 0 && code != 90 && !couldNotRun(code));
    }
    boolean good = code == 0 || (code >= 91 && code <= 93);
    return good ? new Done(true) : job.or(Use.STOP, new Done(false));
  }

  /** What a service does next. */
  private sealed interface Move {}

  private record Run(Use use) implements Move {}

  private record Done(boolean good) implements Move {}

  private static final class Child {

    private final Use use;

    /** A removal that runs in no tree, and that the end of its stage does not kill. */
    private final boolean isLasting;

    /** Such a removal, begun in an earlier stage. */
    private boolean isCarried;

    private Runnable kill = () -> {};

    private Child(Use use, boolean isLasting) {
      this.use = use;
      this.isLasting = isLasting;
    }
  }

  /** A service, and how far it is in the present stage. */
  private static final class Job {

    private final Map<Use, Guards.Program> programs = new EnumMap<>(Use.class);
    private final int rank;
    private @Nullable Child running;
    private Duration until = Duration.ZERO;
    private @Nullable Boolean verdict;
    private boolean isStopped;
    private boolean isDemoted;
    private boolean isCleared;

    /** In this cut its demote did not start, or could not be executed. */
    private boolean isSkipped;

    private Job(int rank) {
      this.rank = rank;
    }

    private Move or(Use use, Move other) {
      return programs.containsKey(use) ? new Run(use) : other;
    }

    private boolean hasFailed() {
      return verdict != null && !verdict;
    }

    private boolean isLasting() {
      return running != null && running.isLasting;
    }

    private boolean isCarried() {
      return running != null && running.isCarried;
    }

    private void killUnlessLasting() {
      if (running != null && running.isLasting) {
        running.isCarried = true;
      } else {
        kill();
      }
    }

    private void kill() {
      if (running != null) {
        running.kill.run();
        running = null;
      }
    }
  }
}
