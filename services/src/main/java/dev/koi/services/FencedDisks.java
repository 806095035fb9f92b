package dev.koi.services;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the disks below a service with the {@code devices} of fence_scsi. It blocks. */
final class FencedDisks {

  private static final Map<String, String> TAG_FOLDERS =
      Map.of(
          "UUID=", "by-uuid",
          "LABEL=", "by-label",
          "PARTUUID=", "by-partuuid",
          "PARTLABEL=", "by-partlabel");

  private final List<String> devices;
  private final Path blockDevices;
  private final LeaseGaps.Systemctl programs;

  /**
   * A comparison with these fenced devices.
   *
   * @param blockDevices the kernel's folder of them, /sys/class/block
   */
  FencedDisks(List<String> devices, Path blockDevices, LeaseGaps.Systemctl programs) {
    this.devices = devices;
    this.blockDevices = blockDevices;
    this.programs = programs;
  }

  /**
   * Why a fenced node may still write to it; null if the fence covers it.
   *
   * @param shared see {@link SharedDisks}
   */
  @Nullable String gap(String shared) {
    try {
      Set<String> open = disksBelow(paths(shared));
      open.removeAll(disksBelow(devices));
      return open.isEmpty()
          ? null
          : "a fenced node can still write to %s, which is on %s; add that to `devices` of fence_scsi"
              .formatted(shared, String.join(", ", open));
    } catch (IOException e) {
      return "it is not verified that `devices` of fence_scsi covers %s (%s)"
          .formatted(shared, e.getMessage());
    }
  }

  private List<String> paths(String shared) throws IOException {
    if (shared.startsWith(SharedDisks.VOLUME_GROUP)) {
      String name = shared.substring(SharedDisks.VOLUME_GROUP.length());
      CommandOutput output =
          programs.run(
              List.of("lvm", "vgs", "--readonly", "--noheadings", "-o", "pv_name", "--", name));
      if (output.exitCode() != 0) {
        throw new IOException(output.cause());
      }
      return output.out().lines().map(String::strip).toList();
    }
    int end = shared.indexOf('=') + 1;
    String folder = TAG_FOLDERS.get(shared.substring(0, end));
    return List.of(folder == null ? shared : "/dev/disk/" + folder + "/" + shared.substring(end));
  }

  private Set<String> disksBelow(List<String> paths) throws IOException {
    Set<String> disks = new TreeSet<>();
    for (String path : paths) {
      if (!Files.exists(Path.of(path))) {
        throw new IOException(path + " does not exist on this machine");
      }
      collect(Path.of(path).toRealPath().getFileName().toString(), disks);
    }
    return disks;
  }

  private void collect(String name, Set<String> disks) throws IOException {
    Path device = blockDevices.resolve(name);
    List<Path> lower = new ArrayList<>();
    if (Files.exists(device.resolve("partition"))) {
      lower.add(device.resolve("..").toRealPath());
    } else if (Files.isDirectory(device.resolve("slaves"))) {
      lower.addAll(FolderScan.list(device.resolve("slaves")));
    }
    if (lower.isEmpty()) {
      disks.add("/dev/" + name);
    }
    for (Path below : lower) {
      collect(below.getFileName().toString(), disks);
    }
  }
}
