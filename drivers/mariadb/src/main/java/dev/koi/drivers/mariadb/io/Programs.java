package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.mariadb.facts.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The versions of the installed server and its tools. A package may replace them at any time. */
public record Programs(Instance db) {
  /** By the identity of the file, so that a failover waits for no program. */
  private static final Map<Map<String, Object>, Version> KNOWN = new ConcurrentHashMap<>();

  public Version server() {
    return versionOf(db.program());
  }

  /** Fails unless this tool belongs to that version of the server. */
  public void requireTool(String name, Version server) {
    Path tool = Path.of(db.findTool(name).orElseThrow(() -> new Failure(name + " is missing.")));
    Version version = versionOf(tool);
    if (!version.equals(server)) {
      throw new Failure(
          "%s has version %s, and does not work with a server of version %s."
              .formatted(tool, version, server));
    }
  }

  private Version versionOf(Path program) {
    try {
      return KNOWN.computeIfAbsent(
          Files.readAttributes(program, "unix:dev,ino,ctime,size"), _ -> ask(program));
    } catch (IOException e) {
      throw new Failure("Cannot find the program " + program + ".", e);
    }
  }

  /** An option file can give the server any name for its version. */
  private Version ask(Path program) {
    Command.Result result =
        new Command(db.call(), program, "--no-defaults", "--version").within(20).run();
    return Version.ofProgram(result.out() + result.errors()); // mariadb-upgrade exits with 1
  }
}
