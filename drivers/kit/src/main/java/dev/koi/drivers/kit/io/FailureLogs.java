package dev.koi.drivers.kit.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.policy.ProgramLog;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Keeps the log of a program that has failed, outside the folders that are cleaned up afterwards.
 * Each program has its own files, so one that is retried displaces no other's log, and its message
 * stays the same. They are private, because a log may quote data or a password's hash.
 *
 * @param state the driver's folder
 */
public record FailureLogs(Invocation call, Path state, Output out) {
  private static final int FILES_PER_PROGRAM = 3;

  /** koi cuts a line after 200 characters, and the caller puts its own words first. */
  private static final int MAX_CAUSE_WITH_PATH = 140;

  /** Adds a file of any size to a log, from this byte on. */
  public static ProgramLog read(Path file, long offset, ProgramLog log) {
    try {
      Disk.attempt(
          "read",
          file,
          () -> {
            try (InputStream in = Files.newInputStream(file);
                BufferedReader lines = new BufferedReader(new InputStreamReader(in, UTF_8))) {
              in.skipNBytes(offset);
              for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                log.add(line);
              }
            }
          });
    } catch (Failure e) {
      log.add(e.text());
    }
    return log;
  }

  /** Stores the log, and returns its first error for a message. */
  public String keep(String program, ProgramLog log) {
    return keep(program, log, log.cause());
  }

  /**
   * The same for a cause that the caller knows better. The path is added to a short cause, and is
   * otherwise printed as a line of its own.
   */
  public String keep(String program, ProgramLog log, String cause) {
    Path file = state.resolve("failed/" + program + ".log");
    try {
      store(file, log.text());
    } catch (Failure e) {
      out.line("The log is not kept. " + e.text()); // a full disk must not hide the cause
      return cause;
    }
    String both = cause + " (see " + file + ")";
    if (both.length() <= MAX_CAUSE_WITH_PATH) {
      return both;
    }
    if (call.get("KOI_COPY").equals("verify")) {
      return "(see " + file + ") " + cause; // a drill records only the last line
    }
    out.line(call.action().equals("follow") ? "KOI_LOG " + file : "The log is in " + file + ".");
    return cause;
  }

  private static synchronized void store(Path file, String text) {
    Disk.makeFolder(Disk.parent(file));
    Path fresh = Path.of(file + ".new");
    Disk.delete(fresh);
    var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    Disk.attempt("create", fresh, () -> Files.createFile(fresh, mode));
    Disk.write(fresh, text);
    for (int age = FILES_PER_PROGRAM - 1; age > 0; age--) {
      Path newer = age == 1 ? file : Path.of(file + "." + (age - 1));
      if (Files.exists(newer)) {
        Disk.rename(newer, Path.of(file + "." + age));
      }
    }
    Disk.rename(fresh, file);
  }
}
