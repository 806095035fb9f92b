package dev.koi.node.guard;

import dev.koi.config.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is left to the guards when no script helps (SAFETY G5).
 *
 * @param device the watchdog device that they feed, null if none
 * @param reboot they reboot the machine when a demotion cannot be confirmed
 */
public record LastMeans(Configuration.@Nullable Device device, boolean reboot) {

  public static final LastMeans NONE = new LastMeans(null, false);

  /**
   * The same, after guards that fed a device: who begins with one cannot leave it before the machine boots
   * again, whatever the configuration says by then. It would reset the machine.
   */
  LastMeans after(LastMeans earlier) {
    Configuration.Device fed = earlier.device;
    boolean same = fed == null || (device != null && device.path().equals(fed.path()));
    return same ? this : new LastMeans(fed, reboot);
  }

  /** For the command line of a guard. */
  List<String> words() {
    List<String> words = new ArrayList<>();
    if (device != null) {
      words.addAll(List.of("device", device.path()));
    }
    if (reboot) {
      words.add("reboot");
    }
    return words;
  }
}
