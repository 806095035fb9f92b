package dev.koi.node.real;

import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.port.Event;
import dev.koi.node.real.ResourceCheck.Requirement;
import dev.koi.node.real.ResourceCheck.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the daemon's files and folders periodically, outside the event loop, and reports each
 * change. One thread checks and another waits for it, so that a file system that hangs is reported
 * too.
 */
public final class ResourceWatch implements AutoCloseable {

  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A disk that works is written to only in every so many rounds. */
  private static final int ROUNDS_PER_WRITE = 5;

  private static final int ROUNDS_PER_REPORT = 15;

  private final Supplier<List<Resource>> resources;
  private final Supplier<List<Finding>> others;
  private final Consumer<Event> inbox;
  private final ResourceCheck check = new ResourceCheck();
  private final ExecutorService worker =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("koi-files").daemon().factory());
  private final Thread timer =
      Thread.ofPlatform().name("koi-files-timer").daemon().unstarted(this::run);
  private volatile @Nullable Resource checking;

  /** The worker's: what was lost in the latest round. */
  private List<Resource> lost = List.of();

  /** The timer's. */
  private List<Finding> published = List.of();

  /**
   * A watch that is not started yet.
   *
   * @param resources asked in each round, because the configuration may change
   * @param others further findings; asked in the thread that checks the files
   */
  public ResourceWatch(
      Supplier<List<Resource>> resources, Supplier<List<Finding>> others, Consumer<Event> inbox) {
    this.resources = resources;
    this.others = others;
    this.inbox = inbox;
  }

  /** Call it once the daemon has created its files. */
  public void start() {
    timer.start();
  }

  private void run() {
    try {
      for (long round = 1; ; round++) {
        boolean writes = round % ROUNDS_PER_WRITE == 0;
        publish(await(worker.submit(() -> checkAll(writes))));
        if (round % ROUNDS_PER_REPORT == 1) {
          inbox.accept(new Event.FilesChecked());
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closed
    } catch (ExecutionException e) {
      String text = "The daemon's files are no longer checked: " + e.getCause();
      publish(
          List.of(
              ProblemKind.DAEMON_FILES_UNCHECKED.of(
                  text, "restart koinode, and report this as a bug")));
    } finally {
      worker.shutdown();
    }
  }

  private List<Finding> await(Future<List<Finding>> round)
      throws InterruptedException, ExecutionException {
    List<Finding> before = published;
    while (true) {
      try {
        return round.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        Resource stuck = checking;
        if (stuck != null) {
          List<Finding> findings = new ArrayList<>(before);
          findings.add(
              ProblemKind.DAEMON_FILE_STALLED
                  .of(
                      "%s %s has not answered for more than %d s"
                          .formatted(stuck.name(), stuck.path(), TIMEOUT.toSeconds()),
                      "check its disk or file server, and `dmesg`")
                  .noticeUnless(stuck.endangersFailover()));
          publish(findings);
        }
      }
    }
  }

  private List<Finding> checkAll(boolean writes) {
    List<Finding> findings = new ArrayList<>();
    List<Resource> missing = new ArrayList<>();
    for (Resource resource : resources.get()) {
      boolean due =
          writes || resource.requirement() != Requirement.WRITABLE || lost.contains(resource);
      // The loss of a folder explains the loss of what is in it.
      boolean explained =
          missing.stream()
              .anyMatch(folder ->
                  folder.requirement() == Requirement.SAME_FOLDER
                      && resource.path().startsWith(folder.path()));
      if (due && !explained) {
        checking = resource;
        Finding finding = check.check(resource);
        checking = null;
        if (finding != null) {
          missing.add(resource);
          findings.add(finding);
        }
      }
    }
    lost = missing;
    findings.addAll(others.get());
    return findings;
  }

  private void publish(List<Finding> findings) {
    if (!findings.equals(published)) {
      published = findings;
      inbox.accept(new Event.ResourcesChecked(findings));
    }
  }

  @Override
  public void close() {
    timer.interrupt();
  }
}
