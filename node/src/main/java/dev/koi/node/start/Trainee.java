package dev.koi.node.start;

import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Reread;
import dev.koi.node.real.RealJournal;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** A node of a {@link Training}: a whole daemon, in a thread of this process. */
final class Trainee {

  private static final long END_SECONDS = 30;

  private final Path home;
  private final Options options;
  private final Journal journal;
  private final Mailbox mailbox = new Mailbox();
  private CompletableFuture<Void> life = CompletableFuture.completedFuture(null);

  /**
   * A node that has not begun.
   *
   * @param home its folder, which has its name and in it its {@code koi.conf}
   */
  Trainee(Path home) {
    this(home, new RealJournal("koi"));
  }

  /** The same with another log. */
  Trainee(Path home, Journal journal) {
    this.journal = journal;
    this.home = home;
    List<Path> files = List.of(home.resolve("koi.conf"));
    this.options =
        new Options(files, null, EnumSet.of(Options.Log.CONSOLE), null, true, false, true);
  }

  Options options() {
    return options;
  }

  /** Returns when it runs. In a daemon thread: if another one fails, the process ends without it. */
  void begin(Logging.Open log) {
    CompletableFuture<Void> runs = new CompletableFuture<>();
    life =
        CompletableFuture.runAsync(
            () -> live(log, () -> runs.complete(null)), life -> Thread.ofPlatform().daemon().start(life));
    CompletableFuture.anyOf(runs, life).join();
  }

  private void live(Logging.Open log, Runnable ready) {
    Reader reader = new Reader(options);
    try (Rereading files = new Rereading(reader, plan(reader), mailbox, journal, log)) {
      new Residence(mailbox, files, journal, null).live(ready);
    } catch (CannotStart | IOException | InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  /** What its file says. */
  static Reread.Fresh plan(Reader reader) {
    return switch (reader.read()) {
      case Reread.Fresh plan -> plan;
      case Reread.Mistakes bad ->
          throw new IllegalStateException("the training configuration: " + bad.lines());
    };
  }

  /** Returns when it is master. */
  void promote() throws IOException {
    System.out.println(ask(Request.about(Command.PROMOTE, home.getFileName().toString())));
  }

  /** The line that it answers. */
  String ask(Request request) throws IOException {
    var place = UnixDomainSocketAddress.of(home.resolve("run/koi.sock"));
    try (SocketChannel socket = SocketChannel.open(place);
        BufferedReader answers =
            new BufferedReader(Channels.newReader(socket, StandardCharsets.UTF_8))) {
      socket.write(StandardCharsets.UTF_8.encode(ApiJson.write(request) + "\n"));
      return String.valueOf(answers.readLine());
    }
  }

  /** Begins to end. */
  void stop() {
    mailbox.accept(new Event.Stop("trained"));
  }

  /** Returns when it has ended; one that hangs does not keep the build waiting. */
  void awaitEnd() {
    life.orTimeout(END_SECONDS, TimeUnit.SECONDS).join();
  }
}
