package dev.koi.core.status;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the guards use where they may, and work without. A missing one is a limitation of the
 * machine, not a problem of the cluster. Class crash-only does need cgroups; that is checked with
 * the class.
 */
public enum OptionalPrivilege {
  OOM_SCORE("Cannot protect the guards from the OOM killer", "CAP_SYS_RESOURCE", "oom score -1000"),
  REAL_TIME(
      "Cannot give the guards real-time priority",
      "CAP_SYS_NICE or an rtprio limit of 10; with RT group scheduling, also no cpu cgroup"
          + " controller",
      "real-time priority"),
  LOCKED_MEMORY(
      "Cannot lock the guards in memory",
      "CAP_IPC_LOCK or a higher memlock limit",
      "locked memory"),
  CGROUP(
      "Cannot put scripts and guards into their own cgroups",
      "a writable cgroup v2, as with Delegate=yes",
      "cgroup v2",
      "own cgroup");

  private final String consequence;
  private final String requirement;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> guardNames;

  OptionalPrivilege(String consequence, String requirement, String... guardNames) {
    this.consequence = consequence;
    this.requirement = requirement;
    this.guardNames = List.of(guardNames);
  }

  /** What is not possible, why, and what it needs. */
  public String describe(String cause) {
    return consequence + ": " + cause + " (needs " + requirement + ")";
  }

  /** Describes a guard's line "WHAT: CAUSE"; null if it is not about an optional privilege. */
  public static @Nullable String describeGuardLine(String line) {
    for (OptionalPrivilege privilege : values()) {
      for (String name : privilege.guardNames) {
        if (line.startsWith(name + ": ")) {
          return privilege.describe(line.substring(name.length() + 2));
        }
      }
    }
    return null;
  }
}
