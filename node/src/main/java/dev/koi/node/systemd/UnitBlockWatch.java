package dev.koi.node.systemd;

import dev.koi.config.Configuration;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.daemon.Daemon;
import dev.koi.node.guard.Companion;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Reread;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.units.Systemctl;
import dev.koi.services.units.UnitBlock;
import dev.koi.services.units.UnitBlocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@link UnitBlocks} and the permits of maintenance current. The event loop calls it, so
 * all I/O happens in other threads.
 */
public final class UnitBlockWatch implements AutoCloseable {

  /** Nothing tells of a changed unit, or of a drop-in that was deleted. */
  private static final long REVIEW_SECONDS = 60;

  private final Supplier<Reread.Fresh> running;
  private final Journal journal;
  private final UnitBlocks blocks;
  private final AtomicBoolean updateIsQueued = new AtomicBoolean();

  // Two threads, because an update can take seconds, and a start by hand may follow the order for
  // maintenance at once.
  private final ScheduledExecutorService updater = thread("koi-units");
  private final ScheduledExecutorService permitter = thread("koi-unit-permits");

  private volatile List<Finding> findings = List.of();
  private volatile Set<GroupName> inMaintenance = Set.of();

  // Of the event loop.
  private @Nullable Configuration seenConfiguration;
  private @Nullable Agreed seenState;

  // Of the permitter's thread.
  private final Set<GroupName> permitted = new HashSet<>();
  private boolean hasBooted;

  private UnitBlockWatch(Path launcher, Supplier<Reread.Fresh> running, Journal journal) {
    this.running = running;
    this.journal = journal;
    this.blocks = new UnitBlocks(launcher, Words::of);
  }

  /** Null on a machine without systemd. */
  public static @Nullable UnitBlockWatch begin(Supplier<Reread.Fresh> running, Journal journal) {
    String launcher = System.getenv(Companion.PROGRAM_VARIABLE);
    if (launcher == null || !Systemctl.isAvailable()) {
      return null;
    }
    UnitBlockWatch watch = new UnitBlockWatch(Path.of(launcher), running, journal);
    var _ =
        watch.updater.scheduleWithFixedDelay(
            watch::review, REVIEW_SECONDS, REVIEW_SECONDS, TimeUnit.SECONDS);
    watch.permitter.execute(watch::updatePermits);
    return watch;
  }

  /** After the daemon has handled an event. */
  @SuppressWarnings("ReferenceEquality") // both are immutable, and replaced when they change
  public void observe(Event event, Daemon daemon) {
    Configuration configuration = running.get().configuration();
    boolean reloaded = configuration != seenConfiguration;
    if ((reloaded || event instanceof Event.Found) && !updateIsQueued.getAndSet(true)) {
      updater.execute(this::update);
    }
    Agreed state = daemon.agreed();
    if (reloaded || state != seenState) {
      Set<GroupName> groups =
          Stream.concat(
                  Stream.of(GroupName.DEFAULT), configuration.groups().named().keySet().stream())
              .filter(daemon::isInMaintenance)
              .collect(Collectors.toUnmodifiableSet());
      if (!groups.equals(inMaintenance)) {
        inMaintenance = groups;
        permitter.execute(this::updatePermits);
      }
    }
    seenConfiguration = configuration;
    seenState = state;
  }

  /** What is not blocked. Any thread may ask. */
  public List<Finding> findings() {
    return findings;
  }

  private void review() {
    blocks.forget();
    update();
  }

  private void update() {
    updateIsQueued.set(false);
    Reread.Fresh node = running.get();
    try {
      findings = blocks.update(new GroupFolders(node.configuration(), node.name()));
    } catch (RuntimeException e) { // the executor would drop it, and end the reviews
      findings =
          List.of(
              ProblemKind.UNIT_NOT_BLOCKED.of(
                  "koi's drop-ins for systemd are not up to date: " + e, "report this as a bug"));
    }
  }

  /**
   * A permit is a link to this process, so it ends with it: nobody else would learn that the
   * maintenance is over. None is given while a start job of the boot may still wait.
   */
  private void updatePermits() {
    Set<GroupName> wanted = inMaintenance;
    try {
      for (GroupName group : List.copyOf(permitted)) {
        if (!wanted.contains(group)) {
          Files.deleteIfExists(UnitBlock.maintenancePermit(group));
          permitted.remove(group);
        }
      }
      if (!Files.isWritable(UnitBlock.UNIT_FOLDER)) {
        return; // it has blocked nothing
      }
      hasBooted = hasBooted || !Systemctl.isBooting();
      if (!hasBooted) {
        var _ = permitter.schedule(this::updatePermits, 2, TimeUnit.SECONDS);
        return;
      }
      for (GroupName group : wanted) {
        if (!permitted.contains(group)) {
          Path permit = UnitBlock.maintenancePermit(group);
          Files.createDirectories(permit.resolveSibling(""));
          Files.deleteIfExists(permit);
          Files.createSymbolicLink(permit, Path.of("/proc/" + ProcessHandle.current().pid()));
          permitted.add(group);
        }
      }
    } catch (IOException e) {
      journal.say(
          Journal.Level.WARN, "Cannot tell systemd's units about maintenance: " + Words.of(e));
      var _ = permitter.schedule(this::updatePermits, REVIEW_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public void close() {
    updater.shutdownNow();
    permitter.shutdownNow();
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(new BackgroundThreads(name));
  }
}
