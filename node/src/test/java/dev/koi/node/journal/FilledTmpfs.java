package dev.koi.node.journal;

import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Ballot;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.Stored;
import dev.koi.core.raft.Write;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Measurements;
import dev.koi.node.real.RealLedger;
import dev.koi.wire.journal.Note;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Fills the small file system that it is given, in its own process; ends with 0 if all is as it must be. */
final class FilledTmpfs {

  private static final MemberId A = new MemberId(new NodeName("a"), new UUID(1, 1));

  private FilledTmpfs() {}

  public static void main(String[] arguments) throws Exception {
    Path state = Path.of(arguments[0]);
    Path folder = Files.createDirectory(state.resolve(RealLedger.FOLDER));
    long flushed = 0;
    try (JournalFolder journal = JournalFolder.open(folder)) {
      journal.begin(new Note.Identity(new UUID(9, 9), A), Stored.founder(Members.of(List.of(A))));
      for (long next = 1; ; next += 500) {
        journal.write(List.of(new Write.Append(FullDiskTest.entries(next, next + 499))));
        journal.flush();
        flushed = next + 499;
      }
    } catch (FullDisk e) {
      System.out.println("full after " + flushed + ": " + e.getMessage());
    }
    try (JournalFolder journal = JournalFolder.open(folder)) {
      check(journal.stored().entries().size() >= flushed, "all that was flushed is there");
      check(flushed > 1_000, "much was written before");
      check(journal.hasReserve(), "nothing took the reserve");
    }
    check(reopened(state) instanceof Ledger.Word.Full, "a reserve is no room to go on");
    try (JournalFolder journal = JournalFolder.open(folder)) {
      for (long term = 2; journal.hasReserve() || term < 50; term++) {
        journal.write(List.of(new Write.Vote(new Ballot(term, A))));
        journal.flush();
      }
      check(!journal.hasReserve(), "the votes took the reserve");
    }
    try (JournalFolder journal = JournalFolder.open(folder)) {
      check(journal.stored().ballot().term() >= 49, "the last vote is there");
    }
  }

  private static Ledger.Word reopened(Path state) throws Exception {
    CompletableFuture<Ledger.Word> word = new CompletableFuture<>();
    try (RealLedger ledger =
        new RealLedger(state, event -> word.complete(((Event.Kept) event).word()), Measurements.NONE)) {
      ledger.reopen();
      return word.get(5, TimeUnit.MINUTES);
    }
  }

  private static void check(boolean holds, String what) {
    System.out.println(what + ": " + holds);
    if (!holds) {
      System.exit(1);
    }
  }
}
