package dev.koi.node.start;

import dev.koi.core.problem.Finding;
import dev.koi.node.admin.Owed;
import dev.koi.node.api.UnixSocketServer;
import dev.koi.node.daemon.Restart;
import dev.koi.node.http.HttpService;
import dev.koi.node.log.Words;
import dev.koi.node.metrics.MeasurementQueue;
import dev.koi.node.metrics.Scrapes;
import dev.koi.node.notify.DeliveryFailures;
import dev.koi.node.notify.Notifier;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Journal.Level;
import dev.koi.node.port.Reread;
import dev.koi.node.real.ResourceWatch;
import dev.koi.node.systemd.ProcessLimitWatch;
import dev.koi.node.systemd.Systemd;
import dev.koi.node.systemd.UnitBlockWatch;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One process, in which one inside after the other lives: a changed configuration that cannot be taken
 * up in place ends one in good order and raises the next. The local socket stays open meanwhile, so that
 * whoever asked for the change is told how it went.
 */
final class Residence {

  private final House.Outside outside;
  private final Rereading files;
  private final Journal journal;
  private final Mailbox mailbox;
  private final MeasurementQueue measurements = new MeasurementQueue();
  private final DeliveryFailures deliveries = new DeliveryFailures(InstantSource.system());
  private final Scrapes scrapes = new Scrapes(InstantSource.system());
  private final RealHandovers.Origin origin;
  private Consumer<Reread.Fresh> onReload = _ -> {};

  Residence(Mailbox mailbox, Rereading files, Journal journal, @Nullable Systemd systemd) {
    this(mailbox, files, journal, systemd, RealHandovers.Origin.PLAIN);
  }

  Residence(
      Mailbox mailbox,
      Rereading files,
      Journal journal,
      @Nullable Systemd systemd,
      RealHandovers.Origin origin) {
    this(mailbox, files, journal, systemd, origin, false);
  }

  /** For one of the electors of a witness. */
  static Residence hosted(Mailbox mailbox, Rereading files, Journal journal) {
    return new Residence(mailbox, files, journal, null, RealHandovers.Origin.PLAIN, true);
  }

  private Residence(
      Mailbox mailbox,
      Rereading files,
      Journal journal,
      @Nullable Systemd systemd,
      RealHandovers.Origin origin,
      boolean hosted) {
    this.origin = origin;
    this.mailbox = mailbox;
    this.files = files;
    this.journal = journal;
    RealExaminer examiner = new RealExaminer(deliveries, scrapes, mailbox);
    this.outside = new House.Outside(mailbox, files, journal, systemd, measurements, examiner, hosted);
  }

  /**
   * Lives until told to stop.
   *
   * @param ready is run once the node runs
   */
  void live(Runnable ready) throws CannotStart, IOException, InterruptedException {
    House house = first();
    try (HttpService http = new HttpService(mailbox.requests(), measurements, scrapes, journal);
        Notifier notifier = new Notifier(mailbox.requests(), deliveries, journal);
        @Nullable UnitBlockWatch units =
            outside.hosted() ? null : UnitBlockWatch.begin(files::current, journal)) {
      Restart restart =
          inhabit(
              house,
              units,
              () -> {
                files.observe(fresh -> http.configure(fresh.configuration(), fresh.name()));
                files.observe(
                    fresh -> notifier.configure(fresh.configuration().notifications(), fresh.name()));
                files.observe(fresh -> onReload.accept(fresh));
                ready.run();
              });
      while (restart != null) {
        house.close();
        house = next(house, restart);
        restart = inhabit(house, units, () -> {});
      }
    } finally {
      house.close();
      house.socket().close();
    }
  }

  /** A successor that cannot take over everything takes over nothing (SAFETY G7). */
  private House first() throws CannotStart, IOException {
    Handoff from = origin.from();
    if (from == null) {
      return House.raise(files.current(), null, outside, origin);
    }
    try {
      return House.raise(files.current(), null, outside, origin);
    } catch (CannotStart | IOException | RuntimeException e) {
      journal.say(Level.ERROR, "Cannot take over, so this daemon starts as after a crash: " + words(e));
      from.launcher().close();
      return House.raise(files.current(), null, outside, origin.after(words(e)));
    }
  }

  private @Nullable Restart inhabit(House house, @Nullable UnitBlockWatch units, Runnable begun)
      throws IOException, InterruptedException {
    mailbox.open(house::post);
    onReload = house::configure;
    try (@Nullable ProcessLimitWatch limits = ProcessLimitWatch.begin(house.trees());
        ResourceWatch watch = resourceWatch(house, units, limits)) {
      return house.run(
          () -> {
            watch.start();
            begun.run();
          },
          units);
    } finally {
      mailbox.shut();
    }
  }

  private ResourceWatch resourceWatch(
      House house, @Nullable UnitBlockWatch units, @Nullable ProcessLimitWatch limits) {
    Path binary = Path.of(System.getProperty("koi.guard", ""));
    Path guard = !outside.hosted() && Files.isRegularFile(binary) ? binary : null;
    List<Path> paths = files.paths().stream().filter(Files::isRegularFile).toList();
    CredentialWatch credentials = new CredentialWatch();
    UserRefresh users = new UserRefresh(guard);
    return new ResourceWatch(
        () -> RequiredResources.of(files.current().configuration(), house.socket().path(), guard, paths),
        () ->
            Stream.of(
                    files.log().findings(),
                    users.findings(),
                    limits == null ? List.<Finding>of() : limits.findings(),
                    credentials.findings(files.current().configuration()),
                    units == null ? List.<Finding>of() : units.findings())
                .flatMap(List::stream)
                .toList(),
        house::post);
  }

  private House next(House before, Restart restart) throws CannotStart, IOException {
    Reread.Fresh old = files.current();
    Reread.Fresh fresh = restart.by();
    Response answer = Response.done(restart.text());
    House house;
    try {
      house = House.raise(fresh, socketFor(fresh, before), outside, origin.after(null));
      files.goBy(fresh);
      restart.text().lines().forEach(line -> journal.say(Level.INFO, line));
    } catch (CannotStart | IOException e) {
      String why = "the changed configuration cannot be applied, so the previous one stays in use: "
          + words(e);
      journal.say(Level.ERROR, why);
      answer = Response.refused(Refusal.FAILED, why);
      house = House.raise(old, before.socket(), outside, origin.after(null));
    }
    house.inherit(before);
    tell(house, before.socket(), restart.owed(), answer);
    return house;
  }

  /** The socket of the house before, unless the next one has another place for it. */
  private static @Nullable UnixSocketServer socketFor(Reread.Fresh fresh, House before) {
    Path place = Path.of(fresh.configuration().node().runDir()).toAbsolutePath();
    return place.equals(before.socket().path().getParent()) ? before.socket() : null;
  }

  private void tell(House house, UnixSocketServer asked, List<Owed> owed, Response answer)
      throws IOException {
    List<Owed> nodes = new ArrayList<>();
    for (Owed one : owed) {
      switch (one) {
        case Owed.Caller caller ->
            mailbox.requests().before(asked).reply(caller.connection(), ApiJson.write(answer));
        case Owed.Node _ -> nodes.add(one);
      }
    }
    house.owes(nodes, answer);
    if (asked != house.socket()) {
      asked.close();
    }
  }

  static String words(Exception e) {
    return e instanceof IOException io ? Words.of(io) : String.valueOf(e.getMessage());
  }
}
