package dev.koi.node.start;

import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.GatewayMark;
import dev.koi.config.KeptName;
import dev.koi.core.lease.Timing;
import dev.koi.core.time.Moment;
import dev.koi.node.admin.Owed;
import dev.koi.node.api.UnixSocketServer;
import dev.koi.node.base.Settings;
import dev.koi.node.base.Transport;
import dev.koi.node.daemon.Daemon;
import dev.koi.node.daemon.Restart;
import dev.koi.node.guard.LastMeans;
import dev.koi.node.guard.RealGuards;
import dev.koi.node.guard.RealSockets;
import dev.koi.node.guard.Seats;
import dev.koi.node.guard.TreeRecord;
import dev.koi.node.journal.DamagedJournal;
import dev.koi.node.log.Words;
import dev.koi.node.metrics.TimedScripts;
import dev.koi.node.port.Doze;
import dev.koi.node.port.Event;
import dev.koi.node.port.Examiner;
import dev.koi.node.port.Folders;
import dev.koi.node.port.Handler;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Journal.Level;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Reread;
import dev.koi.node.port.Scripts;
import dev.koi.node.real.BootId;
import dev.koi.node.real.ChannelScripts;
import dev.koi.node.real.EtcdClient;
import dev.koi.node.real.EtcdModule;
import dev.koi.node.real.JvmScripts;
import dev.koi.node.real.Loop;
import dev.koi.node.real.MachineId;
import dev.koi.node.real.MemoryLimit;
import dev.koi.node.real.RealArp;
import dev.koi.node.real.RealClock;
import dev.koi.node.real.RealDisk;
import dev.koi.node.real.RealEntropy;
import dev.koi.node.real.RealFolders;
import dev.koi.node.real.RealLedger;
import dev.koi.node.real.RealNames;
import dev.koi.node.real.RealScripts;
import dev.koi.node.real.StoreRecovery;
import dev.koi.node.real.UdpDatagrams;
import dev.koi.node.state.EarlierRun;
import dev.koi.node.systemd.Systemd;
import dev.koi.node.systemd.UnitBlockWatch;
import dev.koi.wire.api.Program;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A daemon with its real doors, opened in an order in which the first failure is the one to tell. */
final class House implements AutoCloseable {

  /** The folder is watched; this only finds what a watch may miss. */
  private static final Duration RESCAN = Duration.ofSeconds(30);

  private final Journal journal;
  private final RealClock clock = new RealClock();
  private final Loop loop;
  private final Doors doors = new Doors();
  private final UnixSocketServer socket;
  private final UdpDatagrams datagrams;
  private final Daemon daemon;
  private final @Nullable Path trees;
  private final RealHandovers handovers;
  private final Measurements measurements;
  private final TimedScripts scripts;
  private final @Nullable Systemd systemd;
  private final @Nullable EtcdClient etcd;

  // The socket's server makes run_dir and locks it, so it comes before all that works in there.
  private House(
      Reread.Fresh plan, @Nullable UnixSocketServer kept, Outside outside, RealHandovers.Origin origin)
      throws CannotStart, IOException {
    Configuration.Node node = plan.configuration().node();
    journal = outside.journal();
    measurements = outside.measurements();
    systemd = outside.systemd();
    loop = new Loop(clock, journal);
    Path guard = outside.hosted() ? null : guard(node.guards().on());
    Path runDir = Path.of(node.runDir());
    if (guard != null) {
      UserRefresh.keepCopiesIn(runDir);
    }
    UnixSocketServer door = kept;
    Handoff from = origin.from();
    RealGuards guards = null;
    try {
      RealDisk disk = doors.opened(disk(node.stateDir()));
      RealLedger ledger =
          keepsStore(plan) ? doors.opened(ledger(plan, Path.of(node.stateDir()), disk)) : null;
      keepName(plan);
      door = kept == null ? door(runDir, outside.mailbox()) : kept;
      Addresses addresses = Addresses.of(plan.configuration().cluster().transport());
      datagrams = doors.opened(UdpDatagrams.open(udp(node, addresses), loop));
      if (plan.configuration().cluster().allowsSuspension()) {
        datagrams.retainNeighbours(line -> outside.journal().say(Level.WARN, line));
      }
      NoPrograms none = outside.hosted() ? new NoPrograms(loop) : null;
      Folders folders = none != null ? none : doors.opened(new RealFolders(RESCAN, guard, loop));
      etcd = etcd(plan, from != null);
      String gateway = plan.configuration().cluster().gateway();
      RealArp arp = gateway == null ? null : doors.opened(new RealArp(gateway));
      if (gateway != null) {
        markGateway(Path.of(node.stateDir()));
      }
      RealSockets sockets = guard == null ? null : doors.opened(new RealSockets(guard, runDir, loop));
      // Last: it ends the guards of the run before, which may still try to demote. Nothing should fail after.
      guards = guard != null && node.guards().on() ? doors.opened(guards(plan, guard, disk, from)) : null;
      trees = guards == null ? null : guards.trees();
      Scripts launcher =
          none != null ? none : scripts(guard, runDir, guards == null ? null : guards.seats(), from);
      Scripts asked =
          launcher instanceof RealScripts real
              ? doors.opened(new ChannelScripts(real, runDir, loop, this::said))
              : launcher;
      scripts = new TimedScripts(asked, measurements);
      handovers =
          new RealHandovers(
              origin,
              outside.files(),
              loop,
              () -> launcher instanceof RealScripts real ? real.launcherPid() : OptionalLong.empty());
      Transport transport = transport(node.port(), addresses);
      Ports ports =
          new Ports(
              clock,
              new RealEntropy(),
              datagrams,
              new RealNames(loop),
              disk,
              ledger,
              scripts,
              folders,
              guards,
              outside.mailbox().requests().before(door),
              outside.files(),
              journal,
              measurements,
              outside.hosted() ? Handovers.NONE : handovers);
      Settings settings =
          new Settings(
              plan.configuration(),
              plan.name(),
              plan.keys(),
              transport,
              BootId.read(),
              MachineId.read(),
              Program.VERSION);
      daemon =
          new Daemon(
              settings.withMemory(MemoryLimit.read()),
              ports.withEtcd(etcd).withArp(arp).withSockets(sockets),
              outside.examiner());
      daemon.recordProblems();
      socket = door;
    } catch (CannotStart | IOException | RuntimeException e) {
      if (from != null && guards != null) {
        guards.abandon();
      }
      try (UnixSocketServer _ = kept == null ? door : null) {
        doors.close();
      } catch (IOException more) {
        e.addSuppressed(more);
      }
      throw e;
    }
  }

  /** A successor does not wait for the connection: its leases are running. */
  private @Nullable EtcdClient etcd(Reread.Fresh plan, boolean successor) throws IOException {
    EtcdConfig config = plan.etcd();
    if (config == null) {
      return null;
    }
    return doors.opened(
        successor ? EtcdModule.open(config, loop, journal) : EtcdModule.connect(config, loop, journal));
  }

  /** What a reload changes in place outside the daemon. */
  void configure(Reread.Fresh fresh) {
    EtcdConfig config = fresh.etcd();
    if (etcd != null && config != null) {
      etcd.configure(config);
    }
  }

  private Transport transport(int wanted, Addresses addresses) {
    int port = datagrams.port();
    if (port != wanted) {
      journal.say(Level.INFO, "UDP port " + wanted + " is taken, " + port + " is used");
    }
    return new Transport(port, addresses.all(), addresses.hosts());
  }

  /**
   * What a house shares with those before and after it in the same process.
   *
   * @param hosted it is one of the electors of a witness: it has no guards, and starts no program
   */
  record Outside(
      Mailbox mailbox, Rereading files, Journal journal, @Nullable Systemd systemd,
      Measurements measurements, Examiner examiner, boolean hosted) {}

  /**
   * Opens all doors.
   *
   * @param socket of the house before, null if a new one is to be opened
   */
  static House raise(
      Reread.Fresh plan, @Nullable UnixSocketServer socket, Outside outside, RealHandovers.Origin origin)
      throws CannotStart, IOException {
    return new House(plan, socket, outside, origin);
  }

  void post(Event event) {
    loop.accept(event);
  }

  /**
   * Serves until told to stop.
   *
   * @param begun is run once the node has its state on disk, and so all that it needs
   * @param units null where there are none to block
   * @return what is to begin in its place, null if nothing is
   */
  @Nullable Restart run(Runnable begun, @Nullable UnitBlockWatch units)
      throws IOException, InterruptedException {
    daemon.start();
    loop.run(told(begun, units), datagrams);
    handovers.exitIfCommitted(systemd);
    if (daemon.hasFailed()) {
      throw new IOException("node.state_dir: the state cannot be saved; the log says why");
    }
    return daemon.restart();
  }

  private Handler told(Runnable begun, @Nullable UnitBlockWatch units) {
    return new Handler() {
      private boolean told;

      @Override
      public void handle(Event event, BooleanSupplier more) {
        if (event instanceof Event.Ended ended) {
          scripts.ended(ended.launch());
        }
        daemon.handle(event, more);
        if (!told && daemon.hasBegun()) {
          told = true;
          begun.run();
        }
        if (systemd != null) {
          systemd.observe(event, daemon, clock.now());
        }
        if (units != null) {
          units.observe(event, daemon);
        }
      }

      @Override
      public Moment nextWake() {
        return daemon.nextWake();
      }

      @Override
      public Doze doze() {
        return daemon.doze();
      }

      @Override
      public boolean hasEnded() {
        return daemon.hasEnded();
      }
    };
  }

  /** Before it runs: answers that the house before owes. */
  void owes(List<Owed> owed, Response answer) {
    daemon.owes(owed, answer);
  }

  /** Before it runs: takes over what a reload must not lose. */
  void inherit(House before) {
    daemon.inheritPeerAnswer(before.daemon.hasPeerAnswer());
  }

  /** The cgroup of the services' process trees; null if there is none. */
  @Nullable Path trees() {
    return trees;
  }

  /** The local socket, which may outlive the house. */
  UnixSocketServer socket() {
    return socket;
  }

  /** Closes all doors but the socket. */
  @Override
  public void close() throws IOException {
    doors.close();
  }

  private static UdpDatagrams.Settings udp(Configuration.Node node, Addresses addresses) {
    return new UdpDatagrams.Settings(
        node.port(), node.incrementPort(), addresses.groups(), node.reuseAddress());
  }

  private void keepName(Reread.Fresh plan) {
    try {
      KeptName.update(plan.configuration().node(), plan.name());
    } catch (IOException e) {
      journal.say(Level.WARN, "Cannot record this node's name in node.state_dir: " + Words.of(e));
    }
  }

  private RealDisk disk(String folder) throws IOException {
    try {
      return new RealDisk(Path.of(folder), loop);
    } catch (IOException e) {
      throw new IOException("node.state_dir: " + Words.of(e), e);
    }
  }

  private static boolean keepsStore(Reread.Fresh plan) {
    return plan.configuration().cluster().hasStore() && plan.configuration().node().elector();
  }

  private RealLedger ledger(Reread.Fresh plan, Path stateFolder, RealDisk disk)
      throws CannotStart, IOException {
    new StoreRecovery(
            stateFolder, plan.name(), plan.configuration().cluster(), text -> journal.say(Level.WARN, text))
        .run(clock.wall());
    RealLedger ledger;
    try {
      Measurements withFlushes =
          measurement -> {
            if (measurement instanceof Measurements.Fsync fsync) {
              disk.flushed(fsync.took());
            }
            measurements.record(measurement);
          };
      ledger = new RealLedger(stateFolder, loop, withFlushes);
    } catch (DamagedJournal e) {
      throw new CannotStart(
          "the store of this node is damaged: %s\nnext: find out why the disk lost it; then remove %s,"
              .formatted(e.getMessage(), stateFolder.resolve(RealLedger.FOLDER))
              + " and start again: the node rejoins and copies the store from the others");
    }
    Ledger.Found found = ledger.found();
    if (found != null && !found.member().name().equals(plan.name())) {
      ledger.close();
      throw new CannotStart(
          ("this node is called %1$s, and its store was created as %2$s: write `name %2$s` in the section"
                  + " node of koi.conf, and start koinode without -n. Only if this machine is a clone, and"
                  + " %2$s still has its own store, empty %3$s instead")
              .formatted(plan.name(), found.member().name(), stateFolder));
    }
    return ledger;
  }

  private RealGuards guards(Reread.Fresh plan, Path binary, RealDisk disk, @Nullable Handoff from)
      throws IOException {
    RealEntropy entropy = new RealEntropy();
    // Of this run and those after it in the same boot, which is how long process trees last.
    String node = new UUID(entropy.draw(), entropy.draw()).toString();
    Timing lease = plan.configuration().time().lease();
    Path runDir = Path.of(plan.configuration().node().runDir());
    Configuration.Guards wanted = plan.configuration().node().guards();
    LastMeans last = new LastMeans(wanted.device(), wanted.reboot());
    RealGuards.Settings settings =
        new RealGuards.Settings(binary, runDir, node, lease, Map.of(), last);
    TreeRecord record = new TreeRecord(Path.of(plan.configuration().node().stateDir()));
    RealGuards guards;
    try {
      if (from != null) {
        guards = RealGuards.takeOver(settings, from.predecessor().state().leases(), loop);
      } else {
        var held = EarlierRun.heldUnderLeases(disk, BootId.read());
        guards = RealGuards.begin(settings, held, record, loop, text -> journal.say(Level.WARN, text));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while the guards were starting", e);
    }
    try {
      record.update(guards.trees());
    } catch (IOException e) {
      journal.say(Level.WARN, "Cannot record the services' cgroup in node.state_dir: " + Words.of(e));
    }
    return guards;
  }

  private UnixSocketServer door(Path runDir, Mailbox mailbox) throws IOException {
    try {
      return UnixSocketServer.open(runDir, mailbox, journal);
    } catch (IOException e) {
      throw new IOException("node.run_dir: " + Words.of(e), e);
    }
  }

  private Scripts scripts(@Nullable Path guard, Path runDir, @Nullable Seats seats, @Nullable Handoff from)
      throws IOException {
    if (guard == null) {
      journal.say(Level.WARN, "koi-guard is missing: this daemon starts the scripts itself");
      return doors.opened(new JvmScripts(loop, this::said));
    }
    RealScripts.Home home = new RealScripts.Home(guard, runDir);
    return doors.opened(
        new RealScripts(home, seats, from == null ? null : from.launcher(), loop, this::said));
  }

  private void said(String label, String line) {
    journal.say(Level.INFO, label + ": " + line);
  }

  /** The launcher's binary, which the start script names; null if it is neither there nor needed. */
  private static @Nullable Path guard(boolean needed) throws CannotStart {
    String path = System.getProperty("koi.guard", "");
    Path guard = Path.of(path);
    if (path.isEmpty() || !Files.exists(guard)) {
      if (!needed) {
        return null;
      }
      throw new CannotStart(
          "koi-guard is not built" + (path.isEmpty() ? "" : " (" + path + ")")
              + ": run bin/build, or write 'node.guard off' to run unguarded");
    }
    if (!Files.isExecutable(guard)) {
      throw new CannotStart("koi-guard may not be executed (" + path + "): chmod 755 it, or run bin/build");
    }
    return guard;
  }

  /** A full disk must not keep the node from starting. */
  private void markGateway(Path stateDir) {
    try {
      GatewayMark.write(stateDir);
    } catch (IOException e) {
      journal.say(
          Journal.Level.ERROR,
          "Cannot write to " + stateDir + ": " + e.getMessage()
              + ". If you remove tiebreak gateway, write `quorum 2` in its place.");
    }
  }
}
