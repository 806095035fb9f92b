package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DiskLevel;
import java.io.File;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures free space. Java cannot count inodes, so {@code stat} is asked for those, and less
 * often.
 */
public final class DiskGauge {
  private static final long INODE_PERIOD_MILLIS = 10_000;

  /** The level of the fullest file system, and a folder on it. */
  public record Reading(DiskLevel level, Path folder) {}

  private final Map<String, DiskLevel> byInodes = new HashMap<>();
  private long nextCount = Long.MIN_VALUE;

  public synchronized Reading measure(Invocation call, List<Path> folders) {
    if (Time.millis() >= nextCount
        || byInodes.values().stream().anyMatch(each -> !each.hasRoom())) {
      nextCount = Time.millis() + INODE_PERIOD_MILLIS;
      countInodes(call, folders);
    }
    Reading worst = new Reading(DiskLevel.FINE, folders.getFirst());
    for (Path folder : folders) {
      File file = folder.toFile();
      for (DiskLevel level :
          List.of(
              DiskLevel.of(file.getUsableSpace(), file.getTotalSpace()),
              byInodes.getOrDefault(folder.toString(), DiskLevel.FINE))) {
        if (level.isWorseThan(worst.level)) {
          worst = new Reading(level, folder);
        }
      }
    }
    return worst;
  }

  private void countInodes(Invocation call, List<Path> folders) {
    byInodes.clear();
    for (String line :
        Text.lines(new Command(call, "stat", "-f", "-c", "%d %c %n").addAll(folders).run().out())) {
      String[] fields = line.split(" ", 3);
      if (fields.length == 3 && Text.isNumber(fields[0]) && !fields[1].equals("0")) {
        byInodes.put(fields[2], DiskLevel.ofInodes(Long.parseLong(fields[0])));
      }
    }
  }

  /** For a decision that must not take an error for a full disk, as Java's own figure would. */
  public static long freeMegabytes(Invocation call, Path folder) {
    String what = "the free space of " + folder;
    String answer =
        new Command(call, "stat", "-f", "-c", "%a %S", folder)
            .run()
            .orFail("Cannot measure " + what);
    List<String> fields = Text.fields(what, answer, 2);
    return (Text.number(what, fields.get(0)) * Text.number(what, fields.get(1))) >> 20;
  }
}
