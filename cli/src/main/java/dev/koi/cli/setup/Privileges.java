package dev.koi.cli.setup;

import dev.koi.core.status.OptionalPrivilege;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The optional privileges that a daemon would lack if this user started it from here. A service
 * manager may give the daemon others; {@code koi status -o wide} shows what it really has.
 *
 * @param root where {@code proc} and the cgroup mount are
 */
public record Privileges(Path root) {

  // Bits of capabilities(7).
  private static final int CAP_IPC_LOCK = 14;
  private static final int CAP_SYS_NICE = 23;
  private static final int CAP_SYS_RESOURCE = 24;

  private static final long GUARD_PRIORITY = 10;

  /** A guard's whole address space, rounded up. */
  private static final long GUARD_BYTES = 4L << 20;

  public static Privileges here() {
    return new Privileges(Path.of("/"));
  }

  /** One line for each missing privilege. */
  public List<String> missing() {
    try {
      return read();
    } catch (IOException | NumberFormatException e) {
      return List.of("Cannot read the privileges of this process: " + e.getMessage());
    }
  }

  private List<String> read() throws IOException {
    long capabilities =
        isInUserNamespace() ? 0 : Long.parseUnsignedLong(field("status", "CapEff:"), 16);
    List<String> missing = new ArrayList<>();
    if (!has(capabilities, CAP_SYS_RESOURCE) && !own("oom_score_adj").equals(List.of("-1000"))) {
      missing.add(OptionalPrivilege.OOM_SCORE.describe("not permitted"));
    }
    if (!has(capabilities, CAP_SYS_NICE) && limit("Max realtime priority") < GUARD_PRIORITY) {
      missing.add(OptionalPrivilege.REAL_TIME.describe("not permitted"));
    }
    if (!has(capabilities, CAP_IPC_LOCK) && limit("Max locked memory") < GUARD_BYTES) {
      missing.add(OptionalPrivilege.LOCKED_MEMORY.describe("the limit is too low"));
    }
    if (!hasWritableCgroup()) {
      missing.add(OptionalPrivilege.CGROUP.describe("this process's cgroup cannot be divided"));
    }
    return missing;
  }

  private static boolean has(long capabilities, int bit) {
    return (capabilities >> bit & 1) == 1;
  }

  /**
   * The kernel checks these capabilities against the initial namespace, which maps every user id.
   */
  private boolean isInUserNamespace() throws IOException {
    return Files.exists(root.resolve("proc/self/uid_map"))
        && own("uid_map").stream().noneMatch(line -> line.endsWith(" 4294967295"));
  }

  private long limit(String name) throws IOException {
    String soft = field("limits", name);
    return soft.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(soft);
  }

  private boolean hasWritableCgroup() throws IOException {
    List<String> cgroups = own("cgroup").stream().filter(line -> line.startsWith("0::/")).toList();
    for (String mount : own("mountinfo")) {
      if (mount.contains(" - cgroup2 ") && !cgroups.isEmpty()) {
        String[] fields = mount.split(" ", -1);
        Path top = Path.of(fields[3]);
        Path cgroup = Path.of(cgroups.getFirst().substring("0::".length()));
        Path mountPoint = root.resolve(fields[4].substring(1));
        if (cgroup.startsWith(top)
            && Files.isWritable(mountPoint.resolve(top.relativize(cgroup)))) {
          return true;
        }
      }
    }
    return false;
  }

  /** The first word after this label. */
  private String field(String file, String label) throws IOException {
    for (String line : own(file)) {
      if (line.startsWith(label)) {
        return line.substring(label.length()).strip().split("\\s+", -1)[0];
      }
    }
    throw new IOException("/proc/self/" + file + " has no " + label);
  }

  /** Mount points need not be valid UTF-8. */
  private List<String> own(String file) throws IOException {
    byte[] bytes = Files.readAllBytes(root.resolve("proc/self").resolve(file));
    return new String(bytes, StandardCharsets.UTF_8).lines().toList();
  }
}
