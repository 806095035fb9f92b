package dev.koi.node.start;

import dev.koi.config.DefinedSettings;
import dev.koi.node.install.FileTransaction;
import dev.koi.node.log.Words;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Reread;
import dev.koi.node.real.Priority;
import dev.koi.node.real.RealJournal;
import dev.koi.node.systemd.Systemd;
import dev.koi.wire.api.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One run of koinode, from its arguments to its exit code. */
public final class Koinode {

  private static final int FAILED = 1;

  private static final String NOT_AHEAD =
      "normal priority: on a busy machine this daemon may miss lease renewals"
          + " (real-time takes root, CAP_SYS_NICE or an rtprio limit of 1, and no KOI_PRIORITY=normal)";

  private final Options options;
  private final Mailbox mailbox = new Mailbox();
  private final CountDownLatch gone = new CountDownLatch(1);

  /** Read by the shutdown hook, once it is gone. */
  private final AtomicInteger code = new AtomicInteger(FAILED);

  /** Its own, without those that make it a successor. */
  private final List<String> arguments;

  /** The socket of the daemon that it replaces; null unless it is a successor. */
  private final @Nullable Path predecessor;

  private Koinode(Options options, List<String> arguments, @Nullable Path predecessor) {
    this.arguments = arguments;
    this.predecessor = predecessor;
    this.options = options;
  }

  /** Runs a node until it is told to stop. */
  public static int run(String[] all) {
    boolean succeeds = all.length >= 2 && all[0].equals(HandoverChannel.OPTION);
    String[] arguments = succeeds ? Arrays.copyOfRange(all, 2, all.length) : all;
    return switch (Options.parse(arguments, Program.VERSION)) {
      case Options.Parsed.Say say -> {
        (say.exitCode() == 0 ? System.out : System.err).print(say.text());
        yield say.exitCode();
      }
      case Options.Parsed.Witness witness -> WitnessProcess.run(witness.options(), witness.folder());
      case Options.Parsed.Run run ->
          run(run.options(), List.of(arguments), succeeds ? Path.of(all[1]) : null);
    };
  }

  private static int run(Options options, List<String> arguments, @Nullable Path predecessor) {
    try {
      if (options.train()) {
        return Training.run();
      }
      boolean isCalled = options.pidFile() != null && !Background.isDaemon() && predecessor == null;
      return isCalled ? Background.begin() : new Koinode(options, arguments, predecessor).serve();
    } catch (CannotStart e) {
      System.err.println("koinode: " + e.getMessage());
    } catch (IOException e) {
      System.err.println("koinode: " + Words.of(e));
    }
    return FAILED;
  }

  private int serve() throws CannotStart, IOException {
    Signals.onReload(() -> mailbox.accept(new Event.Reload("received a signal")));
    Thread hook = new Thread(this::stopAndWait, "koi-stop");
    Reader reader = new Reader(options);
    completeInstallation(reader.files());
    Reread.Fresh plan = read(reader);
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      live(reader, plan);
      code.set(0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      gone.countDown();
    }
    return code.get();
  }

  private void live(Reader reader, Reread.Fresh plan) throws CannotStart, IOException, InterruptedException {
    try (Logging.Open log = Logging.open(options, plan.configuration(), plan.name())) {
      Journal journal = new RealJournal("koi");
      if (!options.log().contains(Options.Log.CONSOLE)) { // else they stand above it
        plan.warnings().forEach(warning -> journal.say(Journal.Level.WARN, warning));
      }
      if (Priority.read() == Priority.NORMAL) {
        journal.say(Journal.Level.INFO, NOT_AHEAD);
      }
      Handoff from =
          predecessor == null
              ? null
              : Handoff.await(predecessor, plan, () -> Rehearsal.run(log, journal));
      long replaced = from == null ? 0 : from.pid();
      try (Rereading files = new Rereading(reader, plan, mailbox, journal, log);
          @Nullable PidFile pidFile =
              options.pidFile() == null ? null : PidFile.take(options.pidFile(), replaced)) {
        var origin = new RealHandovers.Origin(arguments, from, null);
        runDaemon(files, journal, pidFile != null && from == null, origin);
      } catch (CannotStart | IOException e) {
        // Standard error has it too; but that of a daemon nobody reads any more once it runs.
        if (!options.log().contains(Options.Log.CONSOLE)) {
          journal.say(Journal.Level.ERROR, "koinode ends: " + Residence.words(e));
        }
        throw e;
      }
    }
  }

  private void runDaemon(Rereading files, Journal journal, boolean background, RealHandovers.Origin origin)
      throws CannotStart, IOException, InterruptedException {
    try (@Nullable Systemd systemd = Systemd.connect(journal, () -> files.current().configuration())) {
      String outcome = "Failed; see `journalctl -u koinode`";
      try {
        new Residence(mailbox, files, journal, systemd, origin)
            .live(background ? Background::ready : () -> {});
        outcome = "Stopped";
      } catch (CannotStart | IOException e) {
        outcome = "Failed: " + Residence.words(e);
        throw e;
      } finally {
        if (systemd != null) {
          systemd.ended(outcome);
        }
      }
    }
  }

  /** If that fails, the node still starts; it tries again, and names the cause in its status. */
  private static void completeInstallation(List<Path> files) {
    try {
      if (!files.isEmpty()) {
        FileTransaction.recover(DefinedSettings.folder(files));
      }
    } catch (IOException e) {
      System.err.println("koinode: cannot finish installing the cluster definition: " + Words.of(e));
    }
  }

  private static Reread.Fresh read(Reader reader) throws CannotStart {
    return switch (reader.readAtStart()) {
      case Reread.Fresh plan -> {
        plan.warnings().forEach(System.err::println);
        yield plan;
      }
      case Reread.Mistakes bad -> {
        bad.lines().forEach(System.err::println);
        throw new CannotStart("the configuration has errors (koi config check lists them)");
      }
    };
  }

  /**
   * SIGINT, SIGTERM, SIGHUP. A shutdown hook rather than a signal handler of our own: the JVM leaves a
   * SIGHUP that was ignored at its start (nohup) ignored. But a stop on request is a success, so it ends
   * with 0 and not with 128 + signal.
   */
  private void stopAndWait() {
    if (gone.getCount() == 0) {
      return; // it ended by itself, and its exit code stands
    }
    mailbox.accept(new Event.Stop("received a signal"));
    try {
      gone.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(code.get());
  }
}
