package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Text;
import java.nio.file.Path;
import java.time.Duration;

/** Remembers since when something is so, in files {@code NAME.since} that outlive the driver. */
public record Conditions(Path folder) {

  public boolean hasLasted(String name, Duration time) {
    return hasLasted(name, time, "");
  }

  /** Whether it has had this value for that long. Also true if the time cannot be stored. */
  public boolean hasLasted(String name, Duration time, String value) {
    long now = Time.uptime();
    String line = Disk.firstLine(file(name));
    String since = Text.before(line, " ");
    if (Text.isNumber(since.startsWith("-") ? since.substring(1) : since)
        && Text.after(line, " ").equals(value)
        && Long.parseLong(since) <= now) {
      return now - Long.parseLong(since) >= time.toMillis();
    }
    return !Disk.tryWrite(file(name), (now + " " + value).strip() + "\n");
  }

  public void clear(String name) {
    if (Disk.hasContent(file(name))) {
      Disk.write(file(name), "");
    }
  }

  public void clearAll() {
    Disk.list(folder).stream()
        .filter(file -> Disk.name(file).endsWith(".since"))
        .forEach(Disk::delete);
  }

  /** True at the first call, and then once in each period. */
  public boolean isDue(String task, Duration period) {
    if (Disk.hasContent(file(task)) && !hasLasted(task, period)) {
      return false;
    }
    Disk.tryWrite(file(task), Time.uptime() + "\n");
    return true;
  }

  private Path file(String name) {
    return folder.resolve(name + ".since");
  }
}
