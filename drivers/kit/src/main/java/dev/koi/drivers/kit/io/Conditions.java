package dev.koi.drivers.kit.io;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DiskStall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Remembers since when something is so, by the uptime, in files that outlive the driver.
 *
 * @param folder the driver's folder on the data disk
 * @param timers holds the files, and is not on that disk unless the daemon is of an earlier release
 */
public record Conditions(Path folder, Path timers) {
  /** Also the name of its timer, which the dot keeps apart from those of the drivers' checks. */
  private static final String DISK_PROBE = "disk.probe";

  private static final Duration PROBE_PERIOD = Duration.ofSeconds(5);
  private static final DeferredWrites TIMERS = new DeferredWrites(Disk::tryWrite);

  /** The timers that could not be written. They last as long as this driver. */
  private static final Map<Path, String> UNWRITTEN = new ConcurrentHashMap<>();

  public static Conditions of(Invocation call, Path folder) {
    return new Conditions(folder, Path.of(call.get("KOI_TIMERS", folder.toString())));
  }

  /** Writes to the data disk now and then. Reports a write that waits, and fails if that lasts. */
  public void checkDisk(Output out) {
    if (isDue(DISK_PROBE, PROBE_PERIOD)) {
      DeferredWrites.FILES.write(folder.resolve(DISK_PROBE), Time.uptime() + "\n");
    }
    DiskStall.judge(folder.toString(), DeferredWrites.FILES.longestWait()).ifPresent(out::finding);
  }

  public boolean hasLasted(String name, Duration time) {
    return hasLasted(name, time, "");
  }

  /** Whether it has had this value for that long. */
  public boolean hasLasted(String name, Duration time, String value) {
    Optional<Duration> age = age(condition(name), value);
    if (age.isEmpty()) {
      begin(condition(name), value);
    }
    return age.filter(lasted -> lasted.compareTo(time) >= 0).isPresent();
  }

  public void clear(String name) {
    end(condition(name));
  }

  /** Ends all conditions. Events stay. */
  public void clearAll() {
    Stream.concat(Disk.list(timers).stream(), UNWRITTEN.keySet().stream())
        .filter(file -> file.startsWith(timers) && Disk.name(file).endsWith(".since"))
        .forEach(Conditions::end);
  }

  /** True at the first call, and then once in each period. */
  public boolean isDue(String task, Duration period) {
    boolean due = !isYounger(condition(task), period);
    if (due) {
      begin(condition(task), "");
    }
    return due;
  }

  public void recordEvent(String name) {
    begin(event(name), "");
  }

  public boolean happenedWithin(String name, Duration time) {
    return isYounger(event(name), time);
  }

  public void forgetEvent(String name) {
    end(event(name));
  }

  private Path condition(String name) {
    return timers.resolve(name + ".since");
  }

  private Path event(String name) {
    return timers.resolve(name + ".at");
  }

  private static boolean isYounger(Path file, Duration time) {
    return age(file, "").filter(age -> age.compareTo(time) < 0).isPresent();
  }

  /** Empty if the timer does not run, has another value, or is of an earlier boot. */
  private static Optional<Duration> age(Path file, String value) {
    String line = read(file).strip();
    String since = Text.before(line, " ");
    if (!Text.isNumber(since.startsWith("-") ? since.substring(1) : since)
        || !Text.after(line, " ").equals(value)) {
      return Optional.empty();
    }
    return Optional.of(Duration.ofMillis(Time.uptime() - Long.parseLong(since)))
        .filter(age -> !age.isNegative());
  }

  private static void begin(Path file, String value) {
    write(file, (Time.uptime() + " " + value).strip() + "\n");
  }

  private static void end(Path file) {
    if (!read(file).isEmpty()) {
      write(file, "");
    }
  }

  private static String read(Path file) {
    String unwritten = UNWRITTEN.get(file);
    return unwritten == null ? TIMERS.read(file) : unwritten;
  }

  private static void write(Path file, String text) {
    if (TIMERS.write(file, text)) {
      UNWRITTEN.remove(file);
    } else {
      UNWRITTEN.put(file, text);
    }
  }
}
