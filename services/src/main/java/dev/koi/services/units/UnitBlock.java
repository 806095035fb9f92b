package dev.koi.services.units;

import dev.koi.core.name.GroupName;
import dev.koi.services.units.ServiceUnits.Kind;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The drop-in that keeps one unit from starting, and gives it what its service.conf asks for.
 *
 * <p>It only tests for files, so systemd needs no part of koi to obey it, and runs none of the
 * unit's commands, such as {@code ExecStopPost=}. The files that permit a start are in /run, so no
 * boot has them. It has no effect once the service's folder or koi is gone.
 */
public record UnitBlock(UnitFacts unit, ServiceUnits service) {

  public static final Path UNIT_FOLDER = Path.of("/etc/systemd/system");

  /** guard/common/permits.c writes the permits of koi's own starts here. */
  private static final Path PERMITS = Path.of("/run/koi-units");

  /** guard/service/unit_login.c writes the files here. */
  private static final Path LOGINS = Path.of("/run/koi-logins");

  /** Late in the alphabet, because a later drop-in can reset the conditions. */
  static final String FILE_PREFIX = "zz-koi-runs-";

  /** dpkg keeps a file in this folder while it works, and leaves it empty. */
  private static final String DPKG_IS_IDLE = "DirectoryNotEmpty=|!/var/lib/dpkg/updates";

  /** One for each unit that must not start without koi, or that gets a login. */
  static List<UnitBlock> of(List<ServiceUnits> services) {
    List<UnitBlock> all = new ArrayList<>();
    services.forEach(one -> one.units().forEach(unit -> all.add(new UnitBlock(unit, one))));
    all.sort(Comparator.comparingInt(UnitBlock::rank));
    Map<String, UnitBlock> byUnit = new LinkedHashMap<>();
    all.forEach(block -> byUnit.putIfAbsent(block.unit.id(), block));
    return byUnit.values().stream().filter(one -> one.blocks() || one.getsLogin()).toList();
  }

  private boolean blocks() {
    return service.kind() != Kind.OTHER_ROLE;
  }

  private boolean getsLogin() {
    return service.hasLogin() && unit.id().endsWith(".service");
  }

  /**
   * The slice that a suspension freezes, as guard/common/slices.c names it; null if there is none.
   * A unit that runs keeps it without the key, since it may be suspended just now (SAFETY S8).
   */
  @Nullable String slice() {
    String slice = "system-koi_" + plainName(service.named()) + ".slice";
    boolean kept =
        service.units().stream().anyMatch(each -> !each.isDown() && each.slices().contains(slice));
    return service.kind() == Kind.MASTER_ONLY && (service.mayBeFrozen() || kept) ? slice : null;
  }

  /** Its drop-in, and that of its slice, with their texts. */
  Map<Path, String> files(Path stateFolder, Path program) {
    Map<Path, String> files = new LinkedHashMap<>();
    String slice = slice();
    if (slice != null) {
      files.put(
          UNIT_FOLDER.resolve(slice + ".d").resolve(FILE_PREFIX + "its-units.conf"),
          header(stateFolder)
              + owner(service.folder())
              + "\n# A stop would remove its cgroup, which koi freezes in a suspension.\n"
              + "[Unit]\nRefuseManualStart=yes\nRefuseManualStop=yes\n");
    }
    files.put(file(), text(stateFolder, program));
    return files;
  }

  /** A timer wants the slice too, so that its cgroup exists before the first job. */
  private String inSlice(String slice) {
    String section =
        unit.id().endsWith(".service")
            ? "Service"
            : unit.id().endsWith(".socket") ? "Socket" : null;
    return "Wants=%1$s\nAfter=%1$s\n".formatted(slice)
        + (section == null ? "" : "[%s]\nSlice=%s\n".formatted(section, slice));
  }

  /** The file with the {@code DATABASE_URL} of the service that names this unit. */
  static Path loginFile(String unit) {
    return LOGINS.resolve(plainName(unit));
  }

  /** As in guard/common/systemctl.c: without what a pattern or a slice's name would interpret. */
  private static String plainName(String unit) {
    StringBuilder name = new StringBuilder();
    for (byte each : unit.getBytes(StandardCharsets.UTF_8)) {
      boolean plain = each == '.' || (each > 0 && Character.isLetterOrDigit(each));
      name.append(plain ? Character.toString(each) : "_" + HexFormat.of().toHexDigits(each));
    }
    return name.toString();
  }

  /**
   * Of two services with the same unit, the lower rank decides. A unit that koi must start on a
   * standby stays free, and one that a service names follows that service's group.
   */
  private int rank() {
    boolean isNamed = service.units().getFirst().equals(unit);
    return switch (service.kind()) {
      case DATABASE -> 0;
      case OTHER_ROLE -> isNamed ? 1 : 3;
      case MASTER_ONLY -> isNamed ? 2 : 4;
      case SERVER -> 5;
    };
  }

  /** While this exists, the group's units can be started by hand, except those of databases. */
  public static Path maintenancePermit(GroupName group) {
    return PERMITS.resolve("maintenance-of-" + group);
  }

  /** {@code systemctl status} shows this name, so it gives the reason. */
  Path file() {
    String reason =
        switch (service.kind()) {
          case DATABASE -> "this-database-itself";
          case SERVER -> "this-program-itself";
          case MASTER_ONLY -> "it-only-on-the-master-of-" + service.group();
          case OTHER_ROLE -> "it-with-a-database";
        };
    return UNIT_FOLDER.resolve(unit.id() + ".d").resolve(FILE_PREFIX + reason + ".conf");
  }

  /** The first line of the drop-ins of the node with this state folder. */
  static String header(Path stateFolder) {
    return "# koi writes and removes this file, for the node in " + stateFolder + ".\n";
  }

  /** Whether the drop-in with this text is for a service in or below the folder. */
  static boolean isFor(String text, Path folder) {
    return Stream.of("Assert" + isMissing(folder), owner(folder))
        .anyMatch(line -> text.contains(line + "\n") || text.contains(line + "/"));
  }

  private static String owner(Path folder) {
    return "# It is for the service in " + folder;
  }

  /** {@code program} is a file that only an installed koi has, and no release without drop-ins. */
  String text(Path stateFolder, Path program) {
    StringBuilder text = new StringBuilder(header(stateFolder));
    text.append(explanation()).append(blocks() ? block(program) : "");
    String slice = slice();
    text.append(slice == null ? "" : inSlice(slice));
    if (getsLogin()) {
      text.append("[Service]\nEnvironmentFile=-").append(loginFile(service.named())).append('\n');
    }
    return text.toString();
  }

  /**
   * An unmet condition skips the start and counts as a success; an unmet assertion fails it.
   *
   * <p>A user's service fails, so that nobody believes it to run. While dpkg works it is skipped
   * instead, since a failure can abort an upgrade, and then also in maintenance. Other units are
   * always skipped, because the boot or an application that koi serves may require them. They have
   * the assertions too, as a unit's own conditions with {@code |} can satisfy koi's.
   */
  private String block(Path program) {
    List<String> always = new ArrayList<>();
    if (service.kind() == Kind.MASTER_ONLY) {
      always.add("DirectoryNotEmpty=|" + PERMITS.resolve("master-of-" + service.group()));
      // After a change of its role, koi may start it before this file is removed.
      always.add(exists(PERMITS.resolve("any-node").resolve(service.named())));
    }
    always.add(isMissing(service.folder()));
    always.add(isMissing(program));
    List<String> assertions = new ArrayList<>(always);
    if (service.kind() != Kind.DATABASE) {
      assertions.add(exists(maintenancePermit(service.group())));
    }
    boolean fails = service.kind() == Kind.MASTER_ONLY && unit.id().endsWith(".service");
    List<String> conditions = new ArrayList<>(fails ? always : assertions);
    if (fails) {
      conditions.add(DPKG_IS_IDLE);
    }
    StringBuilder text = new StringBuilder("[Unit]\n");
    conditions.forEach(test -> text.append("Condition").append(test).append('\n'));
    assertions.forEach(test -> text.append("Assert").append(test).append('\n'));
    return text.toString();
  }

  private String explanation() {
    String group = service.group().text();
    return switch (service.kind()) {
      case DATABASE ->
          """
          # This unit would open the data of a database that koi runs in the group %s.
          # Use `koi restart`, or `koi service hand-back` to give the database to systemd.
          """
              .formatted(group);
      case SERVER ->
          """
          # koi runs this program itself in the group %s, so use `koi restart`.
          # In maintenance you can start this unit by hand.
          """
              .formatted(group);
      case OTHER_ROLE -> owner(service.folder()) + "\n";
      case MASTER_ONLY ->
          """
          # koi runs this unit only on the master of the group %1$s. To run it here, use
          # `koi move %1$s NODE`. In maintenance you can start it by hand.
          """
              .formatted(group);
    };
  }

  private static String exists(Path path) {
    return "PathExists=|" + escaped(path);
  }

  private static String isMissing(Path path) {
    return "PathExists=|!" + escaped(path);
  }

  private static String escaped(Path path) {
    return path.toString().replace("%", "%%");
  }
}
