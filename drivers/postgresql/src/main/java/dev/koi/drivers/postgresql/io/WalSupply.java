package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.postgresql.facts.MasterFacts;
import dev.koi.drivers.postgresql.facts.RepositoryFacts;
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
  private static final String FOLDER = "pg_wal/koi_received";
  private static final String EPOCH = FOLDER + "/epoch";

  private final Instance pg;
  private final Master master;
  private final MasterFacts facts;
  private final List<String> sources = new ArrayList<>();
  private @Nullable Process receiver;
  private @Nullable List<RepositoryFacts.Stanza> readable;

  public WalSupply(Instance pg, Master master, MasterFacts facts) {
    this.pg = pg;
    this.master = master;
    this.facts = facts;
  }

  /**
   * The segments that an interrupted call has received from this very master. The slot has moved
   * past them, so the master may no longer have them.
   */
  public static List<String> received(Instance pg) {
    return Disk.firstLine(pg.data(EPOCH)).equals(pg.call().require("KOI_EPOCH"))
        ? Disk.names(pg.data(FOLDER)).stream().filter(Segments::isSegment).toList()
        : List.of();
  }

  public static void discardReceived(Instance pg) {
    Disk.deleteTree(pg.data(FOLDER));
  }

  /** Empty if the node has no archive. */
  private String archiveCommand() {
    if (!pg.parameters().hasStanza()) {
      return new Configuration(pg).probe("restore_command").out();
    }
    Backrest backrest = new Backrest(pg);
    if (readable == null) {
      readable = backrest.repositories().size() > 1 ? backrest.readAll().stanzas() : List.of();
    }
    return backrest.fetchCommand(pg.data(), readable);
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

  /** A clone replays all WAL from the time of its copy before it connects. */
  public void receiveAfterClone() {
    long size = facts.segments().size();
    if (WalRules.isLongReplay(
        new DataDirectory(pg).segmentFiles().size() * size, facts.segments())) {
      receive();
    }
  }

  /** A rewound copy replays from the last common checkpoint, and has the master's WAL up to now. */
  public void receiveAfterRewind(long redo) {
    if (WalRules.isLongReplay(facts.lsn() - redo, facts.segments())) {
      // pg_receivewal goes on with an unfinished file. The slot may be much further back.
      String current = facts.segments().name(facts.history().timeline(), facts.lsn());
      Disk.write(folder().resolve(current + ".partial"), "");
      receive();
    }
  }

  /**
   * The slot would stand still during the replay, and a busy master would give it up. This receiver
   * has no standby's name, so it acknowledges no commit.
   */
  public void receive() {
    if (Files.isExecutable(pg.postgres().resolveSibling("pg_receivewal"))) {
      pg.out().line("Receiving new WAL while the copy replays its own");
      Path folder = folder();
      Disk.write(pg.data(EPOCH), pg.call().require("KOI_EPOCH") + "\n");
      receiver =
          pg.tool("pg_receivewal", "-d", master.conninfo(), "--slot", master.slot(), "-D", folder)
              .add("--no-password", "--status-interval=1")
              .startInto(new ServerLog(pg).output());
    }
  }

  private Path folder() {
    String source = "mv " + FOLDER + "/%f \"%p\" 2>/dev/null";
    if (!sources.contains(source)) {
      Disk.makeFolder(pg.data(FOLDER));
      sources.addFirst(source);
    }
    return pg.data(FOLDER);
  }

  /** Leaves the slot to the server, once that is consistent and has nearly caught up. */
  public void handOverWhenReplayed(long replayed) {
    if (receiver == null) {
      return;
    }
    // The server never asks for a segment that arrived after it had replayed its own copy.
    received(pg).stream()
        .filter(name -> facts.segments().end(name) <= replayed)
        .forEach(name -> Disk.delete(folder().resolve(name)));
    if (received(pg).size() <= 1) {
      close();
    }
  }

  /**
   * The same before the server is consistent. The WAL that it needs for that may end in a segment
   * which a quiet master does not complete.
   */
  public void handOverWhenReached(RecoveryWatch recovery) {
    if (receiver != null) {
      recovery
          .segment()
          .filter(name -> WalRules.reachesReceiver(name, Disk.names(folder()), facts.segments()))
          .ifPresent(_ -> close());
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
    discardReceived(pg);
  }

  @Override
  public void close() {
    if (receiver != null) {
      Command.exitCode(receiver.destroyForcibly());
      receiver = null;
    }
  }
}
