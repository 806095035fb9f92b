package dev.koi.core.service;

import dev.koi.core.guard.Leftover;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The leftovers that follow from a service's settings although its service.conf does not name them.
 */
public final class ImpliedLeftovers {

  private static final Pattern ADDRESS =
      Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:]*");

  /**
   * With one of these options the mount shows only a part of the device, whose rest is not koi's.
   */
  private static final Pattern PARTIAL =
      Pattern.compile("(^|,)(r?bind|subvol(id)?=|X-mount\\.subdir=)");

  /**
   * The names of DRBD, LVM, device mapper and udev. Those that the kernel assigns, such as
   * /dev/sdb1, can lead to another disk after a reboot.
   */
  private static final Pattern STABLE_DEVICE =
      Pattern.compile("/dev/(drbd[0-9]+|(?!block/|disk/by-diskseq/)[^/]+/.+)");

  private static final List<Map.Entry<String, String>> DEVICE_FOLDERS =
      List.of(
          Map.entry("UUID=", "by-uuid/"),
          Map.entry("-U ", "by-uuid/"),
          Map.entry("LABEL=", "by-label/"),
          Map.entry("-L ", "by-label/"),
          Map.entry("PARTUUID=", "by-partuuid/"),
          Map.entry("PARTLABEL=", "by-partlabel/"));

  private ImpliedLeftovers() {}

  /**
   * The address or mount of a well-known OCF agent, and the disk of the templates filesystem and
   * drbd.
   */
  public static List<Leftover> of(ServiceOptions options) {
    if (options.type() instanceof ServiceType.Ocf ocf) {
      boolean onMaster = options.role() == null || options.role() == ServiceRole.MASTER;
      return onMaster && ocf.provider().equals("heartbeat") ? ofAgent(ocf) : List.of();
    }
    Map<String, String> variables = options.environment();
    String minor = variables.getOrDefault("DRBD_MINOR", "");
    if (options.replication() != null && minor.matches("[0-9]+")) {
      return List.of(Leftover.named("/dev/drbd" + minor));
    }
    String directory = variables.getOrDefault("FS_DIRECTORY", "");
    return options.leftovers().contains(new Leftover(Leftover.Kind.MOUNT, directory))
        ? disk(variables.getOrDefault("FS_DEVICE", ""), variables.getOrDefault("FS_OPTIONS", ""))
        : List.of();
  }

  private static List<Leftover> ofAgent(ServiceType.Ocf ocf) {
    Map<String, String> params = ocf.params();
    return switch (ocf.agent()) {
      // With lvs_support a stopped agent keeps the address on the loopback interface.
      case "IPaddr", "IPaddr2" ->
          params.getOrDefault("lvs_support", "false").matches("(?i)false|no|off|0")
              ? address(params.getOrDefault("ip", ""))
              : List.of();
      case "IPv6addr" -> address(params.getOrDefault("ipv6addr", ""));
      case "Filesystem" -> fileSystem(params);
      default -> List.of();
    };
  }

  private static List<Leftover> address(String text) {
    return ADDRESS.matcher(text).matches() ? List.of(Leftover.named(text)) : List.of();
  }

  private static List<Leftover> fileSystem(Map<String, String> params) {
    List<Leftover> all = new ArrayList<>();
    String directory = params.getOrDefault("directory", "").replaceFirst("/+$", "");
    if (directory.startsWith("/")) {
      all.add(Leftover.named(directory));
      all.addAll(disk(params.getOrDefault("device", ""), params.getOrDefault("options", "")));
    }
    return all;
  }

  /** Finds mounts that are left when the mount point itself has been unmounted. */
  private static List<Leftover> disk(String device, String options) {
    Stream<String> tagged =
        DEVICE_FOLDERS.stream()
            .filter(tag -> device.startsWith(tag.getKey()))
            .map(tag -> "/dev/disk/" + tag.getValue() + device.substring(tag.getKey().length()));
    Stream<String> paths = STABLE_DEVICE.matcher(device).matches() ? Stream.of(device) : tagged;
    return PARTIAL.matcher(options).find() ? List.of() : paths.map(Leftover::named).toList();
  }
}
