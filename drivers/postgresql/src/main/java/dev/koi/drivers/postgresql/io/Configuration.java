package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.postgresql.facts.Messages;
import dev.koi.drivers.postgresql.facts.Network;
import dev.koi.drivers.postgresql.plan.AccessRules;
import dev.koi.drivers.postgresql.plan.NodeRules;
import dev.koi.drivers.postgresql.plan.PeerAddresses;
import dev.koi.drivers.postgresql.plan.Pooler;
import dev.koi.drivers.postgresql.plan.SettingsText;
import dev.koi.drivers.postgresql.plan.Standbys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes and reads the server's configuration files. */
public record Configuration(Instance pg) {
  private static final Object ROLE_FILE = new Object();

  public SettingsText text() {
    Backrest backrest = new Backrest(pg);
    return new SettingsText(
        pg.parameters(), backrest.config(), pg.has(Marker.KOI_MEMORY), backrest.archivesAhead());
  }

  public Path mainFile() {
    return pg.state("postgresql.conf");
  }

  public Path roleFile() {
    return pg.state("role.conf");
  }

  /**
   * Debian's postgresql.conf includes this folder, so a server that is started by hand gets the
   * settings too.
   */
  public Path dropIn() {
    return pg.config("conf.d/zz-koi.conf");
  }

  private Path autoFile() {
    return pg.data("postgresql.auto.conf");
  }

  /** Writes the main file under this name. */
  public void writeMain(Path file) {
    if (!Files.exists(roleFile())) {
      Disk.write(roleFile(), "");
    }
    Disk.write(file, mainText());
  }

  public String mainText() {
    Path tls = new IssuedCertificate(pg).settingsFile();
    return text().mainFile(Files.exists(tls) ? List.of(tls) : List.of());
  }

  public void writeDropIn() {
    if (pg.config("").equals(pg.data()) || !Files.isWritable(Disk.parent(dropIn()))) {
      return;
    }
    Path fresh = Path.of(dropIn() + ".new"); // half a file would keep the server from starting
    try {
      Disk.write(fresh, text().dropIn());
      Disk.attempt(
          "write",
          fresh,
          () -> Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--")));
      Disk.rename(fresh, dropIn());
    } catch (Failure e) {
      pg.out().line(e.text()); // koi's own server does not need it
    }
  }

  public void writeRole(Standbys standbys) {
    writeRole(standbys, "");
  }

  /** With an empty {@code conninfo}, the server follows no primary. */
  public void writeRole(Standbys standbys, String conninfo) {
    synchronized (ROLE_FILE) {
      storeRole(standbys, conninfo);
    }
  }

  /**
   * Changes how a standby logs in at its primary. Returns false if the role's file no longer has
   * this text, because a standby that was detached for its final position must stay so.
   */
  public boolean replaceConninfo(String expected, String conninfo) {
    synchronized (ROLE_FILE) {
      boolean unchanged = isAttached() && Disk.read(roleFile()).equals(expected);
      if (unchanged) {
        storeRole(Standbys.NONE, conninfo);
      }
      return unchanged;
    }
  }

  private void storeRole(Standbys standbys, String conninfo) {
    pg.clear(Marker.DETACHED);
    Path fresh = pg.state("role.conf.new");
    pg.writeUsingReserve(
        fresh,
        text()
            .roleFile(
                standbys, conninfo, conninfo.isEmpty() ? "" : Standbys.name(pg.call().node())));
    Disk.rename(fresh, roleFile());
    Server server = new Server(pg);
    if (server.isRunning() && !server.isManaged()) {
      pin(standbys.setting());
    } else {
      removeOverrides();
    }
  }

  /** The synchronous_standby_names that was written last. It has nothing that needs quoting. */
  public Optional<String> writtenSync() {
    List<String> lines = Text.lines(Disk.read(roleFile()));
    return lines.size() < 3
        ? Optional.empty()
        : Optional.of(Text.before(Text.after(lines.get(2), "'"), "'"));
  }

  /** The values that koi takes to be in force. During {@code sync} there are two. */
  public record ExpectedSync(String current, String former) {
    public boolean allows(String actual) {
      return actual.equals(current) || actual.equals(former);
    }
  }

  public ExpectedSync expectedSync() {
    String current = writtenSync().orElse(Standbys.NONE.setting());
    String before = Disk.read(pg.file(Marker.SYNC_BEFORE));
    return new ExpectedSync(current, before.endsWith("\n") ? before.strip() : current);
  }

  /** Whether the settings name a primary. */
  public boolean isAttached() {
    String line = Disk.firstLine(roleFile());
    return !line.isEmpty() && !line.equals(SettingsText.line("primary_conninfo", ""));
  }

  /**
   * ALTER SYSTEM and {@code pg_basebackup -R} write to postgresql.auto.conf, which overrides every
   * other file.
   */
  public List<String> overrides() {
    if (!Files.isReadable(autoFile())) {
      return List.of(); // nor can the server read it, and that is no reason for a failover
    }
    return Text.lines(Disk.readRaw(autoFile())).stream()
        .filter(SettingsText::isOverride)
        .map(SettingsText::nameIn)
        .toList();
  }

  public void removeOverrides() {
    if (!overrides().isEmpty()) {
      pg.out().line("Removing the replication settings from " + autoFile() + ": koi manages them");
      Disk.rewriteRaw(autoFile(), withoutOverrides());
    }
  }

  private String withoutOverrides() {
    return Text.ofLines(
        Text.lines(Disk.readRaw(autoFile())).stream()
            .filter(line -> !SettingsText.isOverride(line))
            .toList());
  }

  /** For a server that was started by hand, and may read none of koi's files. */
  public void pin(String syncSetting) {
    pg.set(Marker.PINNED);
    Disk.append(autoFile(), "");
    Disk.rewriteRaw(
        autoFile(),
        withoutOverrides() + SettingsText.line("synchronous_standby_names", syncSetting) + "\n");
  }

  /**
   * Answers with the value that the server would start with, or with the first fault and its place.
   */
  public Command.Result probe(String name, Path file) {
    Command.Result result =
        new Command(
                pg.call(), pg.postgres(), "-D", pg.data(), "-c", "config_file=" + file, "-C", name)
            .run();
    return new Command.Result(
        result.code(),
        result.ok() ? result.out() : "",
        Messages.configurationError(result.errors()));
  }

  public Command.Result probe(String name) {
    return probe(name, mainFile());
  }

  public String value(String name) {
    return value(name, mainFile());
  }

  private String value(String name, Path file) {
    Command.Result result = probe(name, file);
    if (!result.ok()) {
      throw new Failure("PostgreSQL rejects its configuration: " + result.errors());
    }
    return result.out();
  }

  /** The value with this call's settings, which need not be written yet. */
  public String plannedValue(String name) {
    // Each start asks this, so it needs room only here or in /tmp.
    String settings = text().includeOwn() + "\n" + Text.ofLines(text().shared());
    Path file = pg.state("planned-" + ProcessHandle.current().pid() + "-" + name);
    Path scratch = file;
    try {
      if (!Disk.tryWrite(file, settings)) {
        Disk.delete(file);
        scratch = Disk.makeUniqueFolder(Path.of(pg.call().get("TMPDIR", "/tmp")), "koi-");
        file = scratch.resolve("settings");
        Disk.write(file, settings);
      }
      return value(name, file);
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  /** Whether the server would take this line of postgresql.conf. */
  public boolean accepts(String line) {
    Path file = pg.state("trial.conf");
    pg.writeUsingReserve(file, line + "\n");
    boolean ok = probe("port", file).ok();
    Disk.delete(file);
    return ok;
  }

  public void requireValid(Path file) {
    value("port", file);
  }

  public AccessRules accessRules() {
    Path file = pg.serviceFile("pg_hba.conf");
    return new AccessRules(
        pg.call(),
        Disk.raw(Processes.user()),
        Files.isRegularFile(file) ? Disk.readRaw(file) : null);
  }

  public PeerAddresses peers() {
    return PeerAddresses.of(pg.call(), Disk.read(pg.file(Marker.PEERS)));
  }

  /** Keeps the nodes of this call for later ones. Returns whether that has changed them. */
  public boolean storePeers() {
    boolean poolers = Pooler.anyLinked(pg.call()) && store(Marker.POOLER_NODES, poolerNodes());
    if (poolers) {
      pg.conditions().clear("poolers");
    }
    return store(Marker.PEERS, peers()) || poolers;
  }

  /** A full disk is reported elsewhere, and the next status tries again. */
  private boolean store(Marker marker, PeerAddresses nodes) {
    return !nodes.text().equals(Disk.read(pg.file(marker)))
        && Disk.tryWrite(pg.file(marker), nodes.text());
  }

  private PeerAddresses poolerNodes() {
    return PeerAddresses.ofPoolers(pg.call(), Disk.read(pg.file(Marker.POOLER_NODES)));
  }

  /** This node's own pooler is reached at the address that the other nodes see, or on loopback. */
  public List<Pooler> poolers() {
    SortedMap<String, List<String>> nodes = new TreeMap<>(poolerNodes().byNode());
    List<String> others = new ArrayList<>();
    nodes.values().forEach(others::addAll);
    peers().byNode().values().forEach(others::addAll);
    nodes.replaceAll((place, heard) ->
        place.endsWith("/" + pg.call().node()) ? Interfaces.sourcesTowards(others) : heard);
    return Pooler.all(pg.call(), new PeerAddresses(nodes));
  }

  public NodeRules nodeRules() {
    return new NodeRules(pg.call(), peers(), poolerNodes(), Network.among(Interfaces.subnets()));
  }

  public void writeAccessRules() {
    Path file = Path.of(value("hba_file"));
    if (!Files.exists(file)) {
      Disk.write(file, "local all all peer\n");
    }
    storePeers();
    String before = Disk.readRaw(file);
    replaceAccessRules(file, before, nodeRules().applyTo(accessRules().applyTo(before)));
  }

  public void replaceAccessRules(Path file, String before, String after) {
    if (!after.equals(before)) {
      if (!Files.isWritable(Disk.parent(Disk.real(file)))) {
        throw new Failure(
            "Cannot add the replication rules to " + Disk.real(file) + ": its folder is read-only");
      }
      Disk.rewriteRaw(file, after);
    }
  }

  /** Debian starts a cluster at boot unless its start.conf says otherwise. */
  public void disableAutostart() {
    if (changeAutostart("auto", "manual")) {
      pg.out()
          .line("Changed " + pg.config("start.conf") + " to manual: koi starts this cluster now");
    }
  }

  public void enableAutostart() {
    changeAutostart("manual|disabled", "auto");
  }

  private boolean changeAutostart(String from, String to) {
    String before = Disk.readRaw(pg.config("start.conf"));
    String after = before.replaceAll("(?md)^[ \\t]*(" + from + ")\\b", to);
    if (!after.equals(before)) {
      Disk.rewriteRaw(pg.config("start.conf"), after);
    }
    return !after.equals(before);
  }
}
