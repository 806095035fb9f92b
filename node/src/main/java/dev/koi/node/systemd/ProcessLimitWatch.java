package dev.koi.node.systemd;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.os.ProcessCounts;
import dev.koi.services.units.Systemctl;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link ProcessLimits} set on the cgroups of the services, and names the groups that
 * have reached theirs. All I/O happens in its own thread.
 */
public final class ProcessLimitWatch implements AutoCloseable {

  /** These two names are also in guard/common/trees.c. */
  private static final String NEW_GROUP = ".new";

  private static final String DAEMON = "koi-daemon";

  private static final String CONTROLLERS = "cgroup.subtree_control";
  private static final long INTERVAL_SECONDS = 2;
  private static final int ROUNDS_PER_QUESTION = 30;

  /** Null without guards or without the controller in cgroup v2. */
  private final @Nullable Path trees;

  private final Path unit;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new BackgroundThreads("koi-limits"));
  private volatile List<Finding> findings = List.of();

  private long rounds;
  private @Nullable UnitSettings settings;
  private @Nullable ProcessLimits applied;

  /**
   * What systemd has answered last.
   *
   * @param liftsLimits whether the unit can restart koinode although the groups have limits
   * @param usual see {@link ProcessLimits#of}
   */
  private record UnitSettings(boolean liftsLimits, long usual) {}

  private ProcessLimitWatch(Path unit, @Nullable Path trees) {
    this.unit = unit;
    this.trees = trees;
  }

  /** Null unless this process is in a unit of systemd that has the controller {@code pids}. */
  public static @Nullable ProcessLimitWatch begin(@Nullable Path trees) {
    Path unit = ProcessCounts.ownUnit();
    if (unit == null || !Systemctl.isAvailable()) {
      return null;
    }
    boolean inUnit = trees != null && unit.equals(trees.getParent());
    ProcessLimitWatch watch = new ProcessLimitWatch(unit, inUnit ? trees : null);
    var _ =
        watch.thread.scheduleWithFixedDelay(watch::update, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    return watch;
  }

  /** Any thread may ask. */
  public List<Finding> findings() {
    return findings;
  }

  private void update() {
    List<Finding> found = new ArrayList<>();
    try {
      if (rounds++ % ROUNDS_PER_QUESTION == 0 || settings == null) {
        settings = askSystemd();
      }
    } catch (IOException | RuntimeException e) {
      if (settings == null) { // otherwise the last answer holds
        found.add(notLimited(e));
      }
    }
    try {
      if (settings != null && settings.liftsLimits()) {
        found.addAll(limit(settings.usual()));
      } else if (trees != null && applied != null) { // an older package has replaced the unit
        Files.writeString(trees.resolve(CONTROLLERS), "-pids");
        applied = null;
      }
    } catch (IOException | RuntimeException e) { // the executor would drop it, and end the rounds
      applied = null;
      found.add(notLimited(e));
    }
    findings = List.copyOf(found);
  }

  private UnitSettings askSystemd() throws IOException {
    String name = unit.toFile().getName();
    boolean lifts = Systemctl.property("ExecStopPost", name).contains("echo -pids");
    for (String dropIn : Systemctl.property("DropInPaths", name).split(" ", -1)) {
      if (!dropIn.isEmpty()
          && Files.readString(Path.of(dropIn)).matches("(?ms).*^\\s*TasksMax\\s*=.*")) {
        return new UnitSettings(lifts, ProcessLimits.NONE);
      }
    }
    return new UnitSettings(lifts, ProcessCounts.parseLimit(Systemctl.property("DefaultTasksMax")));
  }

  /** Without trees all share the machine's usual limit, which the unit has only lifted for them. */
  private List<Finding> limit(long usual) throws IOException {
    boolean hasOwnLimit = ProcessCounts.limit(unit) != ProcessLimits.NONE;
    if (trees == null) {
      if (!hasOwnLimit && usual != ProcessLimits.NONE) {
        Files.writeString(unit.resolve("pids.max"), Long.toString(usual));
      }
      return List.of();
    }
    List<File> groups = groups(trees);
    apply(trees, hasOwnLimit ? ProcessLimits.NONE : usual, groups.size());
    return groups.stream()
        .filter(group -> ProcessCounts.isFull(group.toPath()))
        .map(this::reached)
        .toList();
  }

  private static List<File> groups(Path trees) {
    File[] all =
        trees.toFile().listFiles(file -> !file.getName().equals(NEW_GROUP) && file.isDirectory());
    return all == null ? List.of() : Stream.of(all).sorted().toList();
  }

  private void apply(Path trees, long usual, int groups) throws IOException {
    long machine = ProcessCounts.lowestLimit(unit.resolveSibling(""));
    ProcessLimits limits = ProcessLimits.of(machine, ProcessCounts.limit(unit), usual, groups);
    if (limits.equals(applied) && Files.exists(trees.resolve(NEW_GROUP).resolve("pids.max"))) {
      return;
    }
    emptyUnit();
    Files.writeString(unit.resolve(CONTROLLERS), "+pids");
    Files.createDirectories(trees.resolve(NEW_GROUP));
    Files.writeString(trees.resolve("pids.max"), Long.toString(limits.total()));
    Files.writeString(trees.resolve(CONTROLLERS), "+pids");
    Files.writeString(trees.resolve(NEW_GROUP).resolve("pids.max"), Long.toString(limits.group()));
    for (File group :
        groups(trees)) { // again, because one may have been made before its limit was there
      Files.writeString(group.toPath().resolve("pids.max"), Long.toString(limits.group()));
    }
    applied = limits;
  }

  /**
   * The kernel gives a controller to the children only of a cgroup without processes. One that is
   * forked meanwhile makes this round fail.
   */
  private void emptyUnit() throws IOException {
    Path leaf = Files.createDirectories(unit.resolve(DAEMON)).resolve("cgroup.procs");
    for (String pid : Files.readAllLines(unit.resolve("cgroup.procs"))) {
      try {
        Files.writeString(leaf, pid);
      } catch (IOException e) {
        if (Files.exists(Path.of("/proc", pid))) {
          throw e;
        }
      }
    }
  }

  private Finding reached(File group) {
    return ProblemKind.PROCESS_LIMIT_REACHED.of(
        "The group %s has reached its limit of %d processes and threads"
            .formatted(group.getName(), ProcessCounts.limit(group.toPath())),
        ("find the program that has them, with `systemd-cgls -u %1$s`;"
                + " or raise the limit, with `systemctl set-property %1$s TasksMax=NUMBER`")
            .formatted(unit.toFile().getName()));
  }

  private static Finding notLimited(Exception e) {
    return ProblemKind.PROCESSES_NOT_LIMITED.of(
        "Cannot limit the processes of the groups: "
            + (e instanceof IOException io ? Words.of(io) : e),
        "correct that; koi keeps trying");
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
