package dev.koi.drivers.kit.policy;

/** Decides whether a suspension of the driver's group would freeze a process (SAFETY S1). */
public final class ProcessTrees {
  private ProcessTrees() {}

  /** Each argument is the content of a process's file {@code cgroup} in /proc. */
  public static boolean isFrozenWith(String driver, String server) {
    String own = unified(driver);
    String other = unified(server);
    String group = own.substring(0, own.lastIndexOf('/') + 1);
    return own.endsWith("/base")
        && other.startsWith(group)
        && other.substring(group.length()).matches("base|e[0-9]+");
  }

  private static String unified(String file) {
    return file.lines().filter(line -> line.startsWith("0::")).findFirst().orElse("");
  }
}
