package dev.koi.node.real;

import dev.koi.config.file.DurableFiles;
import dev.koi.core.collect.Bytes;
import dev.koi.core.founding.Draft;
import dev.koi.core.raft.RaftOutput.Persist;
import dev.koi.node.journal.DamagedJournal;
import dev.koi.node.journal.FullDisk;
import dev.koi.node.journal.JournalFolder;
import dev.koi.node.journal.JournalWriter;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Measurements;
import dev.koi.wire.journal.Note;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.DraftCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The journal in the state folder. Its folder is all that a member is: who removes it, for whatever reason,
 * has a node that joins anew under another id.
 */
public final class RealLedger implements Ledger, AutoCloseable {

  /** Below the state folder. */
  public static final String FOLDER = "store";

  private static final String DRAFT = "draft";

  private final Path folder;
  private final Consumer<Event> inbox;
  private final Consumer<Duration> flushed;
  private final HeapTrim heap = new HeapTrim();
  private JournalFolder journal;
  private @Nullable Found found;
  private final @Nullable Draft draft;
  private volatile Origin origin;
  private volatile @Nullable JournalWriter writer;
  private EtcdStart etcd;

  /** Writes the files of etcd in order; its thread starts with the first use. */
  private @Nullable ExecutorService etcdWriter;

  /** What was to be there before there is a journal, and is not. */
  private @Nullable Work unfinished;

  /**
   * Reads what is there; the state folder belongs to this process.
   *
   * @throws DamagedJournal if anything in it is not what was written
   */
  public RealLedger(Path stateFolder, Consumer<Event> inbox, Measurements measurements)
      throws IOException, DamagedJournal {
    this.flushed = took -> measurements.record(new Measurements.Fsync(took));
    this.folder = stateFolder.resolve(FOLDER);
    this.inbox = inbox;
    if (!Files.isDirectory(folder)) {
      Files.createDirectory(
          folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      DurableFiles.sync(stateFolder);
    }
    origin = StoreRecovery.origin(folder);
    etcd = new EtcdFiles(folder).read(StoreRecovery.isRecovered(folder), Instant.now());
    journal = JournalFolder.openTimed(folder, flushed);
    Note.Identity identity = journal.identity();
    found =
        identity == null ? null : new Found(identity.cluster(), identity.member(), journal.stored());
    draft = found == null ? readDraft() : null;
    if (found != null) {
      writer = JournalWriter.begin(journal, listener());
    }
  }

  @Override
  public @Nullable Found found() {
    return found;
  }

  @Override
  public @Nullable Draft draft() {
    return draft;
  }

  @Override
  public Origin origin() {
    return origin;
  }

  @Override
  public EtcdStart etcd() {
    return etcd;
  }

  @Override
  public void joinedEtcd(UUID store) {
    EtcdStart joined = new EtcdStart(store, false, null);
    if (joined.equals(etcd)) {
      return;
    }
    etcd = joined;
    if (etcdWriter == null) {
      etcdWriter = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("koi-ledger").factory());
    }
    etcdWriter.execute(
        () -> {
          try {
            new EtcdFiles(folder).joined(store);
          } catch (IOException e) {
            String why = "the uuid of the store cannot be recorded in " + folder + ": " + e.getMessage();
            inbox.accept(new Event.Kept(new Word.Failed(0, why)));
          }
        });
  }

  private @Nullable Draft readDraft() throws IOException {
    Path file = folder.resolve(DRAFT);
    try {
      return DraftCodec.decode(Files.readAllBytes(file));
    } catch (NoSuchFileException _) {
      return null;
    } catch (DamagedState e) {
      // Its id was told perhaps, but never used: who founds with it finds nobody of it, and asks again.
      throw new IOException("%s: %s; remove it, and another is drawn".formatted(file, e.getMessage()), e);
    }
  }

  @Override
  public void draft(Draft next) {
    Path file = folder.resolve(DRAFT);
    first(
        () -> {
          try {
            DurableFiles.writeOwn(file, DraftCodec.encode(next));
          } catch (IOException e) {
            throw FullDisk.told(file, e);
          }
          return new Word.Drafted();
        });
  }

  @Override
  public void begin(Found blank) {
    first(
        () -> {
          journal.begin(new Note.Identity(blank.cluster(), blank.member()), blank.stored());
          writer = JournalWriter.begin(journal, listener());
          return new Word.Begun();
        });
  }

  @Override
  public void reopen() {
    elsewhere(
        () -> {
          close();
          JournalFolder again;
          try {
            again = JournalFolder.openTimed(folder, flushed);
          } catch (DamagedJournal e) {
            return new Word.Failed(0, String.valueOf(e.getMessage()));
          }
          Work before = unfinished;
          if (before != null) {
            journal = again;
            return before.done();
          }
          Note.Identity identity = again.identity();
          long wanted = again.wantedBytes();
          if (identity == null || !again.hasRoomFor(wanted)) {
            again.close();
            return new Word.Full(0, "%s needs %d KiB of room".formatted(folder, wanted >> 10));
          }
          Found now = new Found(identity.cluster(), identity.member(), again.stored());
          journal = again;
          writer = JournalWriter.begin(again, listener());
          return new Word.Reopened(now);
        });
  }

  @Override
  public void replace(Found next, Origin from) {
    found = null;
    elsewhere(
        () -> {
          try {
            close();
            StoreRecovery.replace(folder.resolveSibling("."), next, from, Instant.now());
            journal = JournalFolder.openTimed(folder, flushed);
          } catch (IOException | DamagedJournal e) {
            // Also for a full disk: only the next start can tell which of the two stores counts.
            return new Word.Failed(
                0, "the store cannot be replaced; restart koinode after a repair: " + e.getMessage());
          }
          origin = from;
          Found begun = new Found(next.cluster(), next.member(), journal.stored());
          writer = JournalWriter.begin(journal, listener());
          return new Word.Reopened(begun);
        });
  }

  /** Something that may fail on the disk, and what comes of it. */
  private interface Work {
    Word done() throws IOException;
  }

  /** Before there is a journal; {@link #reopen} does it again if it finds no room. */
  private void first(Work work) {
    Work whole =
        () -> {
          Word word = work.done();
          unfinished = null;
          return word;
        };
    unfinished = whole;
    elsewhere(whole);
  }

  /** What happens once in a life, one after the other, since each waits for the word of the one before. */
  private void elsewhere(Work work) {
    Thread.ofPlatform()
        .name("koi-ledger")
        .daemon()
        .start(
            () -> {
              Word word;
              try {
                word = work.done();
              } catch (FullDisk e) {
                word = new Word.Full(0, String.valueOf(e.getMessage()));
              } catch (IOException e) {
                word = new Word.Failed(0, "the store cannot be created in " + folder + ": " + e.getMessage());
              }
              inbox.accept(new Event.Kept(word));
            });
  }

  @Override
  public void persist(Persist persist) {
    JournalWriter open = writer;
    if (open == null) {
      throw new IllegalStateException("nothing is begun in " + folder);
    }
    found = null; // out of date from here on, and as large as all that the member began with
    open.persist(persist);
  }

  @Override
  public void encode(long index, Supplier<Bytes> state) {
    Thread.ofVirtual()
        .name("koi-snapshot")
        .start(
            () -> {
              heap.snapshot();
              inbox.accept(new Event.Kept(new Word.Frozen(index, state.get())));
            });
  }

  private JournalWriter.Listener listener() {
    return new JournalWriter.Listener() {
      @Override
      public void full(long ticket, String why) {
        inbox.accept(new Event.Kept(new Word.Full(ticket, why)));
      }

      @Override
      public void persisted(long ticket) {
        inbox.accept(new Event.Kept(new Word.Persisted(ticket)));
      }

      @Override
      public void quiet() {
        heap.quiet();
      }

      @Override
      public void failed(long ticket, String why) {
        inbox.accept(new Event.Kept(new Word.Failed(ticket, why)));
      }
    };
  }

  /** Finishes what was asked for. */
  @Override
  public void close() throws IOException {
    if (etcdWriter != null) {
      etcdWriter.close();
    }
    JournalWriter open = writer;
    writer = null;
    if (open == null) {
      journal.close();
    } else {
      open.close();
    }
  }
}
