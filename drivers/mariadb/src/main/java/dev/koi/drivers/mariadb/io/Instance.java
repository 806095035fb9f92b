package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Conditions;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.ProgramLog;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.mariadb.facts.ProgramErrors;
import dev.koi.drivers.mariadb.plan.Identities;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** This node's MariaDB during one call: its paths, its programs and its markers. */
public record Instance(Invocation call, Output out) {
  static final String STATE_FOLDER = ".koi";

  public Path data() {
    return Path.of(call.require("MARIADB_DATA"));
  }

  /** It is inside the data directory, because that is often a mount point in a folder of root. */
  public Path state() {
    return data().resolve(STATE_FOLDER);
  }

  public Path state(String name) {
    return state().resolve(name);
  }

  public Path program() {
    return Path.of(call.require("MARIADBD"));
  }

  /** Finds a program of the server's installation, or else in the PATH. */
  public Optional<String> findTool(String name) {
    Path beside = Disk.parent(program()).resolveSibling("bin").resolve(name);
    return Files.isExecutable(beside) ? Optional.of(beside.toString()) : Command.find(call, name);
  }

  public Command tool(String name, Object... arguments) {
    return new Command(call, findTool(name).orElse(name), arguments);
  }

  public int port() {
    return (int) call.number("MARIADB_PORT", 3306);
  }

  public long standbyId() {
    return Identities.standbyId(call.node());
  }

  public String secret() {
    Path file = call.folder().resolve("secrets/replication");
    String secret = Disk.firstLine(file);
    if (secret.isEmpty()) {
      throw new Failure("The replication password in " + file + " is missing.");
    }
    return secret;
  }

  public String password() {
    return Identities.password(secret());
  }

  /** The user's own authority, with which koi's accounts need TLS. */
  public Optional<Path> ownAuthority() {
    return call.has("TLS_CA")
        ? Optional.of(call.folder().resolve(call.get("TLS_CA")))
        : Optional.empty();
  }

  /** The authority with which this node verifies the others. */
  public Optional<Path> authority() {
    return ownAuthority().or(new IssuedCertificate(this)::authority);
  }

  /** The option that names the group in a command that a message recommends. */
  public String groupOption() {
    String group = call.get("KOI_GROUP", "default");
    return group.equals("default") ? "" : " --group " + group;
  }

  public FailureLogs failureLogs() {
    return new FailureLogs(call, state(), out);
  }

  /** Keeps the output of a tool that has failed, and returns its first error. */
  public String keepFailure(String tool, Command.Result result) {
    ProgramLog log = ProgramErrors.newToolLog().addAll(result.errors()).addAll(result.out());
    return failureLogs().keep(tool, log);
  }

  String keepFailure(String tool, Path log) {
    return failureLogs().keep(tool, FailureLogs.read(log, 0, ProgramErrors.newToolLog()));
  }

  public Conditions conditions() {
    return Conditions.of(call, state());
  }

  /** Reports each new state once a second. The script's time-out ends work that stands still. */
  public Consumer<String> progress() {
    return new StallWatch(Duration.ZERO, Time::millis, out)::advances;
  }

  /** The task outlives the call, so it gets an instance that prints into the server's log. */
  public void inBackground(String name, Consumer<Instance> task) {
    Output log = text -> Disk.append(state("server.log"), Instant.now() + " koi: " + text + "\n");
    Background.start(name, () -> task.accept(new Instance(call, log)), log::line);
  }

  public Path file(Marker marker) {
    return marker.in(marker.movesWithData() ? data() : state());
  }

  public boolean has(Marker marker) {
    return Files.exists(file(marker));
  }

  public String read(Marker marker) {
    return Disk.firstLine(file(marker));
  }

  /** An empty marker needs no space. It is on the disk when this returns. */
  public void set(Marker marker) {
    if (!has(marker)) {
      Disk.write(file(marker), "");
      Disk.sync(Disk.parent(file(marker)));
    }
  }

  /** For a value that must outlast a power cut. */
  public void store(Marker marker, Object value) {
    store(file(marker), value + "\n");
  }

  public static void store(Path file, String text) {
    Path fresh = Path.of(file + ".new");
    Disk.write(fresh, text);
    Disk.sync(fresh);
    Disk.rename(fresh, file);
    Disk.sync(Disk.parent(file));
  }

  /** For a value that matters only while the server runs. */
  public void note(Marker marker, Object value) {
    Disk.publish(file(marker), value + "\n");
  }

  public void clear(Marker... markers) {
    for (Marker marker : markers) {
      if (has(marker)) {
        Disk.delete(file(marker));
        Disk.sync(Disk.parent(file(marker)));
      }
    }
  }
}
