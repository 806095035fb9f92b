package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.facts.LogEvent;
import dev.koi.drivers.mariadb.facts.LogStart;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import dev.koi.drivers.mariadb.facts.Transactions;
import dev.koi.drivers.mariadb.plan.OptionFile;
import java.io.EOFException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The binary logs and relay logs in a data directory. They say what a stopped server holds. */
public record Logs(Path data) {

  /** The whole transactions of the relay log, and the first of them that is not applied. */
  public record Received(GtidState state, Optional<Transactions.Whole> firstUnapplied) {}

  /** The files with this name and a number, the oldest first. */
  public List<Path> files(String name) {
    return Disk.names(data).stream()
        .filter(file -> file.startsWith(name + ".") && Text.isNumber(Text.after(file, ".")))
        .sorted(Comparator.comparingLong(file -> Long.parseLong(Text.after(file, "."))))
        .map(data::resolve)
        .toList();
  }

  /**
   * Whether koi's binary log is the last one that a server has opened on this data. A server
   * extends the index of its log at each start.
   *
   * @param options may name a log in another folder
   */
  public boolean isOwnLogLatest(ServerOptions options) {
    Path own = data.resolve(OptionFile.BINARY_LOG + ".index");
    Stream<String> named =
        Stream.of(options.get("log_bin"), options.get("log_bin_index"))
            .map(name -> name.replaceFirst("\\.[^./]*$", "") + ".index");
    Stream<String> found =
        Disk.names(data).stream()
            .filter(name -> name.endsWith(".index") && !name.contains("relay"));
    return Files.exists(own)
        && Stream.concat(named, found)
            .allMatch(name -> Disk.modified(data.resolve(name)) <= Disk.modified(own));
  }

  /** What crash recovery will commit. SAFETY Q5. */
  public GtidState written() {
    for (Path file : files(OptionFile.BINARY_LOG).reversed()) {
      Optional<GtidState> before = stateBefore(file);
      if (before.isPresent()) { // else the server ended while it began this file
        Disk.sync(file); // a killed server may have left its last write unflushed
        return before.get().plus(stateIn(file));
      }
    }
    throw new Failure("The binary log " + data.resolve(OptionFile.BINARY_LOG) + ".* is missing.");
  }

  /** The state of the whole transactions in this binary log alone. */
  static GtidState stateIn(Path file) {
    Transactions transactions = new Transactions(_ -> {});
    LogFile.read(file, (offset, event) -> transactions.add("", offset, event));
    return transactions.state();
  }

  /** What a server had written before this binary log; empty if the file ends before it says. */
  public static Optional<GtidState> stateBefore(Path file) {
    return LogFile.firstEvents(file, 2).stream()
        .filter(LogEvent::listsState)
        .findFirst()
        .map(LogEvent::state);
  }

  static long number(String file) {
    return Text.number("the number of " + file, file.substring(file.lastIndexOf('.') + 1));
  }

  List<Path> binaryLogsFrom(long first) {
    return files(OptionFile.BINARY_LOG).stream()
        .filter(file -> number(Disk.name(file)) >= first)
        .toList();
  }

  List<LogStart> startsFrom(long first) {
    return binaryLogsFrom(first).stream()
        .flatMap(file ->
            stateBefore(file).map(state -> new LogStart(number(Disk.name(file)), state)).stream())
        .toList();
  }

  /** The number of the newest binary log, also if only the index still has it; 0 without any. */
  long lastNumber() {
    return Stream.concat(
            Text.lines(Disk.read(data.resolve(OptionFile.BINARY_LOG + ".index"))).stream(),
            files(OptionFile.BINARY_LOG).stream().map(Disk::name))
        .filter(name -> name.matches(".*\\.\\d+"))
        .mapToLong(Logs::number)
        .max()
        .orElse(0);
  }

  /** Whether the stopped server has left its binary log open. */
  boolean hasCrashed() {
    return binaryLogsFrom(lastNumber()).stream()
        .anyMatch(file -> LogFile.firstEvents(file, 1).stream().allMatch(LogEvent::isFileInUse));
  }

  static void appendRange(Path file, long from, long to, Path target) {
    Disk.attempt(
        "copy " + file + " to",
        target,
        () -> {
          try (FileChannel in = FileChannel.open(file);
              FileChannel out =
                  FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (long at = from; at < to; ) {
              long copied = in.transferTo(at, to - at, out);
              if (copied == 0) {
                throw new EOFException("it has become shorter");
              }
              at += copied;
            }
          }
        });
  }

  /** SAFETY Q3. It fails for a log that is damaged before its end. */
  public Received received(GtidState applied, Consumer<String> progress) {
    List<Transactions.Whole> first = new ArrayList<>();
    List<String> torn = new ArrayList<>();
    Transactions transactions =
        new Transactions(whole -> {
          if (!torn.isEmpty()) {
            throw damaged(torn.getFirst());
          }
          if (first.isEmpty()
              && whole.gtid().sequence() > applied.sequenceIn(whole.gtid().domain())) {
            first.add(whole);
          }
        });
    for (Path file : files(OptionFile.RELAY_LOG)) {
      String name = Disk.name(file);
      long size = file.toFile().length();
      LogFile.Extent extent =
          LogFile.read(file, (offset, event) -> transactions.add(name, offset, event));
      if (extent.intact() < size && Files.exists(file)) {
        torn.add(file + " at offset " + extent.intact());
        if (extent.continues()) {
          throw damaged(torn.getLast());
        }
      }
      if (size > 1 << 23) {
        progress.accept("reading " + name);
      }
    }
    return new Received(transactions.state(), first.stream().findFirst());
  }

  private static Failure damaged(String place) {
    return new Failure(
        "The relay log is damaged: " + place + ". It may hold acknowledged commits.");
  }

  /** After a power cut the server could not open a torn file, or find one that its index lacks. */
  public void repairRelayLog() {
    received(GtidState.EMPTY, _ -> {});
    List<String> index = new ArrayList<>();
    for (Path file : files(OptionFile.RELAY_LOG)) {
      long intact = LogFile.read(file, (_, _) -> {}).intact();
      if (intact <= LogFile.MAGIC_BYTES) {
        Disk.delete(file);
        continue;
      }
      index.add("./" + Disk.name(file));
      shorten(file, intact);
    }
    Disk.write(data.resolve(OptionFile.RELAY_LOG + ".index"), Text.ofLines(index));
  }

  /** Unflushed pages reach the disk in any order, so a power cut can leave holes. SAFETY Q10. */
  void cutRelayLogAtDamage() {
    List<Path> files = files(OptionFile.RELAY_LOG);
    for (int i = 0; i < files.size(); i++) {
      Path file = files.get(i);
      long intact = LogFile.read(file, (_, _) -> {}).intact();
      if (intact <= LogFile.MAGIC_BYTES || intact < file.toFile().length()) {
        files.subList(i + 1, files.size()).forEach(Disk::delete);
        Disk.sync(data);
        shorten(file, intact);
        Disk.sync(file);
        return;
      }
    }
  }

  private static void shorten(Path file, long size) {
    Disk.attempt(
        "shorten",
        file,
        () -> {
          try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
          }
        });
  }

  void flushRelayLog() {
    for (Path file : files(OptionFile.RELAY_LOG)) {
      try {
        Disk.sync(file);
      } catch (Failure e) {
        if (Files.exists(file)) { // the server deletes a file that it has applied
          throw e;
        }
      }
    }
    Disk.sync(data);
  }

  public void deleteRelayLog() {
    files(OptionFile.RELAY_LOG).forEach(Disk::delete);
  }
}
