package dev.koi.drivers.kit.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.MachineMemory;
import dev.koi.drivers.kit.policy.ProcessTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** What /proc says about processes. One that has ended, or is another user's, says nothing. */
public final class Processes {
  private Processes() {}

  public static List<Long> all() {
    return Disk.names(Path.of("/proc")).stream().filter(Text::isNumber).map(Long::valueOf).toList();
  }

  public static MachineMemory memory() {
    return MachineMemory.parse(Disk.read(Path.of("/proc/meminfo")));
  }

  public static Path path(long pid, String entry) {
    return Path.of("/proc/" + pid + "/" + entry);
  }

  public static String read(long pid, String entry) {
    try {
      return new String(Files.readAllBytes(path(pid, entry)), UTF_8).replace('\0', ' ').strip();
    } catch (IOException _) {
      return "";
    }
  }

  /** Only live processes have a working directory, so this is false for a zombie. */
  public static boolean worksIn(long pid, Path folder) {
    return Disk.isSame(path(pid, "cwd"), folder);
  }

  /**
   * Whether it waits for an event: it is not stopped, not stuck in I/O, and has no signal to
   * handle.
   */
  public static boolean isWaiting(long pid) {
    return Text.afterLast(read(pid, "stat"), ") ").startsWith("S");
  }

  /** Whether its program file was deleted, and another file now has that path. */
  public static boolean runsReplaced(long pid, Path program) {
    Path running = path(pid, "exe");
    return !Disk.isSame(running, program)
        && Disk.linkTarget(running)
            .filter(file -> file.toString().endsWith(" (deleted)"))
            .isPresent();
  }

  /**
   * Tells the daemon if a suspension would freeze this server, as when koi has started it.
   *
   * @param writesLocally whether it is certain that neither the server nor the driver writes to an
   *     archive or a repository (SAFETY S3)
   */
  public static void reportFreezable(
      Invocation call, Output out, long server, boolean writesLocally) {
    if (call.featureLevel() >= 6
        && ProcessTrees.isFrozenWith(
            Disk.read(Path.of("/proc/self/cgroup")), read(server, "cgroup"))) {
      out.line("KOI_FREEZABLE");
      if (writesLocally) {
        out.line("KOI_LOCAL_WRITES");
      }
    }
  }

  /**
   * For {@code status}, before it asks the server and after the answer. koi then leaves that
   * process running if a check fails or hangs elsewhere. A pid that is not known yet is 0.
   */
  public static void nameServer(Invocation call, Output out, long server, boolean hasAnswered) {
    if (call.featureLevel() >= 7) {
      out.line("KOI_SERVER " + server + (hasAnswered ? " answered" : ""));
    }
  }

  public static long cpuMillis(long pid) {
    List<String> fields = Text.words(Text.afterLast(read(pid, "stat"), ") "));
    return fields.size() < 13
        ? 0
        : (Long.parseLong(fields.get(11)) + Long.parseLong(fields.get(12))) * 10;
  }

  /** Its counter {@code rchar} or {@code wchar}, without what its children have read or written. */
  public static long ioBytes(long pid, String counter) {
    String value = Text.before(Text.after(read(pid, "task/" + pid + "/io"), counter + ": "), "\n");
    return Text.isNumber(value) ? Long.parseLong(value) : 0;
  }

  /**
   * Returns whether the process got the signal. A shell sends it in less time than Java takes to
   * link kill(2).
   */
  public static boolean signal(Invocation call, long pid, String name) {
    return pid > 0
        && new Command(call, "/bin/sh", "-c", "kill -" + name + " " + pid)
            .runInto(Path.of("/dev/null"));
  }

  /** Says which process works in this folder or has one of its files open, and how to stop it. */
  public static Optional<String> userOf(Path folder) {
    Path real = Disk.real(folder);
    return all().stream()
        .sorted()
        .filter(pid -> uses(pid, real))
        .findFirst()
        .map(pid ->
            read(pid, "comm")
                + " (pid "
                + pid
                + ") uses it. Let that finish, or stop it: kill "
                + pid);
  }

  private static boolean uses(long pid, Path folder) {
    List<String> links = new ArrayList<>(List.of("cwd"));
    for (String number :
        Objects.requireNonNullElse(path(pid, "fd").toFile().list(), new String[0])) {
      links.add("fd/" + number);
    }
    return links.stream()
        .flatMap(link -> Disk.linkTarget(path(pid, link)).stream())
        .anyMatch(target -> target.startsWith(folder));
  }

  /** The name of the user that the driver runs as. */
  public static String user() {
    return System.getProperty("user.name");
  }
}
