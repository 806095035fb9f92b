package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Background;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Conditions;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.FailureLogs;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.kit.policy.StallWatch;
import dev.koi.drivers.postgresql.plan.Parameters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** This node's PostgreSQL during one call: its paths, its programs and its markers. */
public record Instance(Invocation call, Output out) {

  public Parameters parameters() {
    return new Parameters(call);
  }

  /** The same with these variables, such as those of another version. */
  Instance with(Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(call.environment());
    environment.putAll(variables);
    if (variables.containsKey("PGDATA")) {
      environment.remove("KOI_TIMERS"); // they belong to the service's own server
    }
    return new Instance(new Invocation(call.action(), call.folder(), environment), out);
  }

  public Path data() {
    return Path.of(parameters().data());
  }

  public Path data(String name) {
    return data().resolve(name);
  }

  public Path state() {
    return Path.of(parameters().state());
  }

  public Path state(String name) {
    return state().resolve(name);
  }

  public Path config(String name) {
    return Path.of(parameters().config(), name);
  }

  public Path wal() {
    return data("pg_wal");
  }

  public Path wal(String name) {
    return wal().resolve(name);
  }

  public Path archiveStatus() {
    return wal("archive_status");
  }

  public Path serviceFile(String name) {
    return call.folder().resolve(name);
  }

  /** Whether the service comes from the cluster definition. */
  public boolean isInDefinition() {
    return Files.exists(serviceFile(".cluster"));
  }

  public Path postgres() {
    return Path.of(call.require("POSTGRES"));
  }

  public Command tool(String name, Object... arguments) {
    return new Command(call, postgres().resolveSibling(name), arguments);
  }

  /** The major version of the server program. */
  public long programVersion() {
    String text =
        new Command(call, postgres(), "--version").run().orFail("Cannot run " + postgres());
    Matcher version = Pattern.compile("\\) (\\d{1,4})").matcher(text);
    if (!version.find()) {
      throw Failure.unparsable("the version of " + postgres(), text);
    }
    return Long.parseLong(version.group(1));
  }

  /** The major version of the data directory; 0 without one. */
  public long dataVersion() {
    String version = Disk.firstLine(data("PG_VERSION"));
    return Text.isNumber(version) ? Long.parseLong(version) : 0;
  }

  public String password() {
    Path file = serviceFile("secrets/replication");
    String password = Disk.firstLine(file);
    if (password.isEmpty()) {
      throw new Failure("The replication password in " + file + " is missing.");
    }
    return password;
  }

  public FailureLogs failureLogs() {
    return new FailureLogs(call, state(), out);
  }

  public Conditions conditions() {
    return Conditions.of(call, state());
  }

  public StallWatch stallWatch() {
    return new StallWatch(parameters().stallLimit(), Time::millis, out);
  }

  /** The task outlives the call, so it gets an instance that prints into the server's log. */
  public void inBackground(String name, Consumer<Instance> task) {
    Output log = new ServerLog(this)::add;
    Background.start(name, () -> task.accept(new Instance(call, log)), log::line);
  }

  public Path file(Marker marker) {
    return marker.in(marker.isInDataDirectory() ? data() : state());
  }

  public boolean has(Marker marker) {
    return Files.exists(file(marker));
  }

  public String read(Marker marker) {
    return Disk.firstLine(file(marker));
  }

  public void set(Marker marker) {
    boolean flushes = marker.protectsData() && !has(marker);
    Disk.write(file(marker), "");
    if (flushes) {
      Disk.sync(Disk.parent(file(marker)));
    }
  }

  public void set(Marker marker, Object value) {
    Disk.write(file(marker), value + "\n");
  }

  public void clear(Marker... markers) {
    for (Marker marker : markers) {
      if (has(marker)) {
        Disk.delete(file(marker));
      }
    }
  }

  /** Writes a file that must be written on a full disk too. */
  public void writeUsingReserve(Path file, String text) {
    if (!Disk.tryWrite(file, text)) {
      new Reserve(this).release();
      Disk.write(file, text);
    }
  }
}
