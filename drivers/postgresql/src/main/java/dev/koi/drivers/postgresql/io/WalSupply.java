package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.Segments;
import dev.koi.drivers.postgresql.plan.RejoinPlanner;
import dev.koi.drivers.postgresql.plan.SettingsText;
import dev.koi.drivers.postgresql.plan.WalRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives a standby that catches up the WAL that it cannot stream: from the archive, or from a folder
 * that the driver fills. Both go through restore_command, so pg_wal never has a gap.
 */
public final class WalSupply implements AutoCloseable {
  static final String FOLDER = "pg_wal/koi_received";
  private static final int SHORT_REPLAY_SEGMENTS = 4;

  private final Instance pg;
  private final Master master;
  private final MasterFacts facts;
  private final List<String> sources = new ArrayList<>();
  private @Nullable Process receiver;

  public WalSupply(Instance pg, Master master, MasterFacts facts) {
    this.pg = pg;
    this.master = master;
    this.facts = facts;
    Disk.deleteTree(pg.data(FOLDER));
  }

  /** Empty if the node has no archive. */
  private String archiveCommand() {
    return pg.parameters().hasStanza()
        ? new Backrest(pg).config().fetchCommand(pg.data())
        : new Configuration(pg).probe("restore_command").out();
  }

  public boolean isArchived(String segment) {
    String command = pg.parameters().isRehearsal() ? "" : archiveCommand();
    if (command.isEmpty()) {
      return false;
    }
    Path probe = pg.state("probe");
    Disk.deleteTree(probe);
    Disk.makeFolder(probe);
    boolean found =
        new WalArchive(pg).runCommand(command, probe.resolve(segment))
            && Disk.hasContent(probe.resolve(segment));
    Disk.deleteTree(probe);
    return found;
  }

  public void addArchive() {
    pg.out().report("fetching WAL from the archive");
    String command = archiveCommand();
    if (command.isEmpty()) {
      throw new Failure("This node has no restore_command any more.");
    }
    sources.add("( " + command + " )");
  }

  /** Copies the segments that the master cannot stream to a standby on this timeline. */
  public void addUnstreamable(long timeline) {
    for (String segment : RejoinPlanner.unstreamableSegments(timeline, facts)) {
      pg.out().line("Copying the segment " + segment + ", in which more than one timeline ended");
      master.copySegment(segment, facts, folder());
    }
  }

  /**
   * A clone replays all WAL from the time of its copy before it connects. Its slot would stand
   * still meanwhile, and a busy master would give it up. This receiver has no standby's name, so it
   * acknowledges no commit.
   */
  public void receiveDuringReplay() {
    if (new DataDirectory(pg).segmentFiles().size() > SHORT_REPLAY_SEGMENTS
        && Files.isExecutable(pg.postgres().resolveSibling("pg_receivewal"))) {
      pg.out().line("Receiving new WAL while the copy replays its own");
      receiver =
          pg.tool("pg_receivewal", "-d", master.conninfo(), "--slot", master.slot(), "-D", folder())
              .add("--no-password", "--status-interval=1")
              .startInto(new ServerLog(pg).output());
    }
  }

  private Path folder() {
    Path folder = pg.data(FOLDER);
    if (!Files.exists(folder)) {
      Disk.makeFolder(folder);
      sources.addFirst("mv " + FOLDER + "/%f \"%p\" 2>/dev/null");
    }
    return folder;
  }

  /** Leaves the slot to the server, once that is consistent and has nearly caught up. */
  public void handOverWhenReplayed() {
    if (receiver != null
        && Disk.names(pg.data(FOLDER)).stream().filter(Segments::isSegment).count() <= 1) {
      close();
    }
  }

  /** Whether the driver's own receiver holds the slot. */
  public boolean isReceiving() {
    return receiver != null;
  }

  /** Empty if streaming is enough. */
  public String restoreCommand() {
    String filter = SettingsText.commandWord(pg.file(Marker.FETCHING));
    return sources.isEmpty()
        ? ""
        : "sh "
            + filter
            + " %f 2>/dev/null && { "
            + String.join(" || ", sources)
            + "; } && test -e "
            + filter
            + " || exit 1";
  }

  /**
   * For a stopped server on this timeline. It would ask the master for each later history file, and
   * the master may lack some.
   */
  public void open(long timeline) {
    if (sources.isEmpty()) {
      return;
    }
    for (long number = Math.max(timeline, 2); number <= facts.history().timeline(); number++) {
      if (!Files.exists(pg.wal(Segments.historyName(number)))) {
        DataDirectory.addHistory(pg.wal(), facts.history().upTo(number));
      }
    }
    Disk.write(pg.file(Marker.FETCHING), WalRules.fetchFilter(facts.history(), facts.segments()));
  }

  /** The server streams, and takes nothing more from here. */
  public void finish() {
    pg.clear(Marker.FETCHING);
    close();
    Disk.deleteTree(pg.data(FOLDER));
  }

  @Override
  public void close() {
    if (receiver != null) {
      Command.exitCode(receiver.destroyForcibly());
      receiver = null;
    }
  }
}
