package dev.koi.cli.setup;

import dev.koi.core.lease.GroupClass;
import dev.koi.wire.config.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * This machine, as far as a group's class needs something of it (SAFETY R6). Its guards look at the same when
 * they begin; here a person sees it before.
 *
 * @param root where {@code proc} and {@code sys} are
 */
public record Machine(Path root) {

  /** Misc device 10:130 is the first watchdog by its old name, of which the kernel says nothing there. */
  private static final int OLD_NAME = 10 << 8 | 130;

  public static Machine here() {
    return new Machine(Path.of("/"));
  }

  /** Why no group can be held here, null if it can. */
  public @Nullable String lacks(Configuration configuration) {
    boolean crashOnly =
        configuration.time().lease().kind() == GroupClass.CRASH_ONLY
            || configuration.groups().hasClass(GroupClass.CRASH_ONLY, configuration.node().name());
    GroupClass kind = GroupClass.CRASH_ONLY;
    Configuration.Device device = configuration.node().guards().device();
    String why = null;
    if (configuration.node().runner() && crashOnly && !hasCgroups()) {
      why = "cgroup v2 is not mounted, so what hides from its guards would live on";
    } else if (device != null) {
      kind = GroupClass.WATCHDOG;
      why = trouble(Path.of(device.path()));
    }
    return why == null ? null : "class " + kind.word() + " cannot hold on this machine: " + why;
  }

  private boolean hasCgroups() {
    try {
      return Files.readString(root.resolve("proc/self/mountinfo")).contains(" - cgroup2 ");
    } catch (IOException _) {
      return false;
    }
  }

  /** Never opened: that would start it. */
  private @Nullable String trouble(Path device) {
    if (!Files.exists(device)) {
      return device + " is not there";
    }
    try {
      int number = ((Number) Files.getAttribute(device, "unix:rdev")).intValue();
      return number == 0 ? device + " is no device" : nowayout(device, number);
    } catch (IOException e) {
      return device + " cannot be looked at: " + e.getMessage();
    }
  }

  private @Nullable String nowayout(Path device, int number) {
    Path folder =
        number == OLD_NAME
            ? root.resolve("sys/class/watchdog/watchdog0")
            : root.resolve("sys/dev/char/" + (number >> 8 & 0xfff) + ":" + (number & 0xff));
    try {
      return Files.readString(folder.resolve("nowayout")).strip().equals("1")
          ? null
          : device + " is without nowayout: it stops when the guards die (module option nowayout=1)";
    } catch (IOException _) {
      return device + " does not say whether it has nowayout";
    }
  }
}
