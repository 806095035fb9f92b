package dev.koi.drivers.kit.io;

import static dev.koi.drivers.kit.io.DeferredWrites.FILES;

import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DiskStall;
import java.nio.file.Path;
import java.time.Duration;

/** Remembers since when something is so, in files {@code NAME.since} that outlive the driver. */
public record Conditions(Path folder) {

  /** Reports a disk that has not stored one of the files, and fails if that has lasted. */
  public void checkDisk(Output out) {
    DiskStall.judge(folder.toString(), FILES.longestWait()).ifPresent(out::finding);
  }

  public boolean hasLasted(String name, Duration time) {
    return hasLasted(name, time, "");
  }

  /** Whether it has had this value for that long. Also true if the time cannot be stored. */
  public boolean hasLasted(String name, Duration time, String value) {
    long now = Time.uptime();
    String line = FILES.read(file(name)).strip();
    String since = Text.before(line, " ");
    if (Text.isNumber(since.startsWith("-") ? since.substring(1) : since)
        && Text.after(line, " ").equals(value)
        && Long.parseLong(since) <= now) {
      return now - Long.parseLong(since) >= time.toMillis();
    }
    return !FILES.write(file(name), (now + " " + value).strip() + "\n");
  }

  public void clear(String name) {
    if (!FILES.read(file(name)).isEmpty()) {
      FILES.write(file(name), "");
    }
  }

  public void clearAll() {
    Disk.list(folder).stream()
        .filter(file -> Disk.name(file).endsWith(".since"))
        .forEach(Disk::delete);
  }

  /** True at the first call, and then once in each period. */
  public boolean isDue(String task, Duration period) {
    if (!FILES.read(file(task)).isEmpty() && !hasLasted(task, period)) {
      return false;
    }
    FILES.write(file(task), Time.uptime() + "\n");
    return true;
  }

  private Path file(String name) {
    return folder.resolve(name + ".since");
  }
}
