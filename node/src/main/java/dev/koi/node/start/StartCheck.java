package dev.koi.node.start;

import dev.koi.node.journal.DamagedJournal;
import dev.koi.node.journal.JournalCheck;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.DamagedFile;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Reread;
import dev.koi.node.port.SelfCheck;
import dev.koi.node.real.RealDisk;
import dev.koi.node.real.RealLedger;
import dev.koi.node.state.Memory;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.StateCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Finds out whether a daemon would start with the files as they are now. */
final class StartCheck implements SelfCheck, AutoCloseable {

  private final Reader reader;
  private final Consumer<Event> inbox;
  private final Journal journal;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new BackgroundThreads("koi-start-check"));
  private final JournalCheck store = new JournalCheck();
  private String logged = "";

  StartCheck(Reader reader, Consumer<Event> inbox, Journal journal) {
    this.reader = reader.unrestricted();
    this.inbox = inbox;
    this.journal = journal;
  }

  @Override
  public void begin(Job<Optional<String>> job) {
    thread.execute(() -> inbox.accept(job.run(this::obstacle, Optional::of)));
  }

  Optional<String> obstacle() {
    return switch (reader.readAtStart()) {
      case Reread.Mistakes mistakes ->
          found(
              "its configuration or its key is missing or has an error",
              String.join("; ", mistakes.lines()));
      case Reread.Fresh fresh -> {
        Path folder = Path.of(fresh.configuration().node().stateDir());
        boolean hasStore =
            fresh.configuration().cluster().hasStore() && fresh.configuration().node().elector();
        yield ofState(folder)
            .or(() -> hasStore ? ofStore(folder) : Optional.empty())
            .or(this::ofUnit);
      }
    };
  }

  private Optional<String> ofState(Path folder) {
    try {
      byte[] saved = RealDisk.readIn(folder, Memory.FILE);
      if (saved != null) {
        var _ = StateCodec.decode(saved);
      }
    } catch (DamagedState e) {
      return found("its state file cannot be understood", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      String fault = e instanceof DamagedFile ? "is damaged" : "cannot be read";
      return found("its state file " + fault, Words.of(e));
    }
    return Optional.empty();
  }

  private Optional<String> ofStore(Path folder) {
    try {
      store.run(folder.resolve(RealLedger.FOLDER));
      return Optional.empty();
    } catch (DamagedJournal e) {
      return found("its copy of the store is damaged", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      return found("its copy of the store cannot be read", Words.of(e));
    }
  }

  private Optional<String> ofUnit() {
    logged = "";
    try {
      return OwnUnit.obstacle();
    } catch (IOException e) {
      return Optional.of("its unit cannot be checked: " + Words.of(e));
    }
  }

  /** An error may quote a file, so only the log gets it. */
  private Optional<String> found(String words, String error) {
    if (!error.equals(logged)) {
      logged = error;
      journal.say(Journal.Level.WARN, "koinode would not start again: " + error);
    }
    return Optional.of(words);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
