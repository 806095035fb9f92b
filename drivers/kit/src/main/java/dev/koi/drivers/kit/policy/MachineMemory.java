package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Text;
import java.util.Optional;

/** The physical memory of a machine. */
public record MachineMemory(long bytes) {

  /** Reads the text of /proc/meminfo. */
  public static MachineMemory parse(String meminfo) {
    String kilobytes = Text.before(Text.after(meminfo, "MemTotal:"), "kB").strip();
    return new MachineMemory(Text.number("MemTotal", kilobytes) << 10);
  }

  /** Why a server cannot have a cache of this size. It would fail only at a later start. */
  public Optional<String> objection(String setting, long cacheBytes) {
    return cacheBytes < bytes
        ? Optional.empty()
        : Optional.of(
            "settings: %s is %d MB, and this machine has %d MB of memory."
                .formatted(setting, cacheBytes >> 20, bytes >> 20));
  }
}
