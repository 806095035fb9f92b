package dev.koi.services;

import dev.koi.config.file.DurableFiles;
import dev.koi.config.file.PathOwners;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells scripts where koi-guard and the drivers of this very version are. Scripts run as their
 * service's user, so root makes a copy for them if koi is in a private folder, such as a home.
 */
public final class DriverFolder {
  private static final Path COPIES = Path.of("/var/cache/koi");
  private static final String ORIGIN = "origin";

  private DriverFolder() {}

  /** The system property with which a daemon names the folder of its copies of users and groups. */
  public static final String USERS = "koi.users";

  /** Sets KOI_LIB, KOI_USERS and KOI_TIMER_FOLDERS for a process that is about to be started. */
  public static void addTo(Map<String, String> environment) {
    String users = System.getProperty(USERS);
    environment.compute("KOI_USERS", (_, _) -> users);
    // Beside the run folder, which only the daemon's user may enter.
    environment.compute(
        "KOI_TIMER_FOLDERS",
        (_, _) -> users == null ? null : Path.of(users).normalize().getParent() + ".timers");
    Path lib = Path.of(System.getProperty("koi.guard", "")).getParent();
    if (lib == null || !Files.isDirectory(lib.resolve("drivers"))) {
      return;
    }
    try {
      environment.put("KOI_LIB", (PathOwners.isRoot() ? reachable(lib, COPIES) : lib).toString());
    } catch (IOException _) {
      // Most services need no driver. A script that cannot reach its own says so.
      environment.put("KOI_LIB", lib.toString());
    }
  }

  /** Returns what {@link #addTo} adds. It blocks. */
  public static Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>();
    addTo(variables);
    return Map.copyOf(variables);
  }

  /** The folder's name is a hash of its content, so a copy never becomes outdated. */
  static synchronized Path reachable(Path lib, Path copies) throws IOException {
    if (isOpenToAll(lib.toRealPath())) {
      return lib;
    }
    Path copy = copies.resolve(String.valueOf(lib.getFileName()));
    if (!Files.exists(copy)) {
      openToAll(Files.createDirectories(copies));
      removeOrphans(copies);
      Path fresh = Files.createTempDirectory(copies, "new-");
      try {
        Files.createSymbolicLink(fresh.resolve(ORIGIN), lib);
        for (String name : List.of("koi-guard", "drivers", "runtime")) {
          copyTree(lib.resolve(name), fresh.resolve(name));
        }
        openToAll(fresh);
        Files.move(fresh, copy, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        DurableFiles.deleteTree(fresh);
        if (!Files.exists(copy)) { // else another process was faster
          throw e;
        }
      }
    }
    return copy;
  }

  private static boolean isOpenToAll(Path folder) throws IOException {
    for (Path at = folder; at != null; at = at.getParent()) {
      if (!Files.getPosixFilePermissions(at).contains(PosixFilePermission.OTHERS_EXECUTE)) {
        return false;
      }
    }
    return true;
  }

  private static void openToAll(Path path) throws IOException {
    Files.setPosixFilePermissions(
        path,
        PosixFilePermissions.fromString(Files.isExecutable(path) ? "rwxr-xr-x" : "rw-r--r--"));
  }

  private static void removeOrphans(Path copies) throws IOException {
    for (Path copy : entries(copies)) {
      if (Files.isSymbolicLink(copy.resolve(ORIGIN)) && Files.notExists(copy.resolve(ORIGIN))) {
        DurableFiles.deleteTree(copy);
      }
    }
  }

  /** The AOT cache needs the times of the jars. */
  private static void copyTree(Path from, Path to) throws IOException {
    if (Files.exists(from, LinkOption.NOFOLLOW_LINKS) && !Files.isSymbolicLink(from)) {
      Files.copy(from, to);
      for (Path entry : entries(from)) {
        copyTree(entry, to.resolve(String.valueOf(entry.getFileName())));
      }
      Files.setLastModifiedTime(to, Files.getLastModifiedTime(from));
      openToAll(to);
      DurableFiles.sync(to);
    }
  }

  private static List<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
      return entries.toList();
    }
  }
}
