package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.facts.Segments;
import java.util.List;
import java.util.Optional;

/** Watches the server's recovery, also while it accepts no connections. */
public final class RecoveryWatch {
  private final Server server;
  private final StallWatch stall;
  private long nextLook = Time.millis() + 1000;

  public RecoveryWatch(Instance pg) {
    server = new Server(pg);
    stall = pg.stallWatch();
  }

  /** For a loop that polls often: it looks once a second, and reports progress. */
  public boolean advances() {
    if (Time.millis() < nextLook) {
      return true;
    }
    nextLook = Time.millis() + 1000;
    return stall.advances("recovery: " + point());
  }

  /** A text that changes while the startup process works, and not while it waits for WAL. */
  public String point() {
    List<Long> found = server.find("startup");
    if (found.isEmpty()) {
      return "no recovery";
    }
    long startup = found.getFirst();
    String title = Processes.read(startup, "cmdline");
    if (!namesSegment(title)) {
      return Processes.cpuMillis(startup) + " ms of CPU time"; // it flushes the data directory
    }
    long bytes = Processes.ioBytes(startup, "wchar");
    // Without a source of WAL it reads the last page again and again.
    if (title("walreceiver").contains(" streaming ")) {
      bytes += Processes.ioBytes(startup, "rchar");
    }
    return "WAL segment " + lastName(title) + ", " + (bytes >> 20) + " MB of I/O";
  }

  /** The segment that the server replays or waits for. */
  public Optional<String> segment() {
    return Optional.of(lastName(title("startup"))).filter(Segments::isSegment);
  }

  private static String lastName(String title) {
    return Text.afterLast(title.replaceFirst(" waiting$", ""), " ");
  }

  public boolean hasBegunReplay() {
    return namesSegment(title("startup"));
  }

  boolean waitsForWal() {
    return title("startup").contains(" waiting for ");
  }

  private static boolean namesSegment(String title) {
    return Text.containsAny(title, " recovering ", " waiting for ");
  }

  private String title(String kind) {
    return server.find(kind).stream()
        .map(pid -> Processes.read(pid, "cmdline"))
        .findFirst()
        .orElse("");
  }
}
