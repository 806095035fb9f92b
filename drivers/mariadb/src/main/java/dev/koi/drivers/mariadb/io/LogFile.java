package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.mariadb.facts.LogEvent;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Reads the events of a binary log or a relay log, which may have a torn end or still grow. */
public final class LogFile {
  static final int MAGIC_BYTES = 4;
  private static final int KEPT_BYTES = 1 << 20;

  /** Takes each event that is whole, and has no wrong checksum. */
  @FunctionalInterface
  public interface Visitor {
    void visit(long offset, LogEvent event);
  }

  /**
   * What a file holds.
   *
   * @param intact the offset of the first event that is short or wrong, or else the file's size
   * @param continues a good event follows a wrong one, which no power cut can cause in a flushed
   *     relay log
   */
  public record Extent(long intact, boolean continues) {}

  private final InputStream in;

  /** As the last description of the format says. A relay log has one from each server. */
  private boolean hasChecksums = true;

  private LogFile(InputStream in) {
    this.in = in;
  }

  /** A file that does not exist is empty: the server deletes a relay log that it has applied. */
  public static Extent read(Path file, Visitor visitor) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
      if (in.readNBytes(MAGIC_BYTES).length < MAGIC_BYTES) {
        return new Extent(0, false);
      }
      long offset = MAGIC_BYTES;
      LogFile log = new LogFile(in);
      for (LogEvent event = log.next(); event != null; event = log.next()) {
        visitor.visit(offset, event);
        offset += event.length();
      }
      return new Extent(offset, log.next() != null);
    } catch (NoSuchFileException _) {
      return new Extent(0, false);
    } catch (IOException e) {
      throw new Failure("Cannot read " + file + ": " + e, e);
    }
  }

  static List<LogEvent> firstEvents(Path file, int count) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      List<LogEvent> events = new ArrayList<>();
      boolean isLog = in.readNBytes(MAGIC_BYTES).length == MAGIC_BYTES;
      LogFile log = new LogFile(in);
      while (isLog && events.size() < count) {
        LogEvent event = log.next();
        if (event == null) {
          break;
        }
        events.add(event);
      }
      return List.copyOf(events);
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException e) {
      throw new Failure("Cannot read " + file + ": " + e, e);
    }
  }

  private @Nullable LogEvent next() throws IOException {
    byte[] header = in.readNBytes(LogEvent.HEADER_BYTES);
    long length = header.length < LogEvent.HEADER_BYTES ? 0 : new LogEvent(header, false).length();
    if (length < LogEvent.HEADER_BYTES + (hasChecksums ? 4 : 0)) {
      return null;
    }
    byte[] start = Arrays.copyOf(header, (int) Math.min(length, KEPT_BYTES));
    int wanted = start.length - header.length;
    if (in.readNBytes(start, header.length, wanted) < wanted) {
      return null;
    }
    CRC32 checksum = new CRC32();
    checksum.update(start);
    for (long left = length - start.length; left > 0; left -= KEPT_BYTES) {
      int size = (int) Math.min(left, KEPT_BYTES);
      byte[] more = in.readNBytes(size);
      if (more.length < size) {
        return null;
      }
      checksum.update(more);
    }
    LogEvent event = new LogEvent(start, hasChecksums);
    if (event.describesFormat()) {
      if (event.checksumAlgorithm() > 1) {
        throw new IOException("it has the unknown checksum algorithm " + event.checksumAlgorithm());
      }
      hasChecksums = event.checksumAlgorithm() == 1;
      return event;
    }
    long ofBytesWithTheirOwnChecksum = 0x2144df1cL;
    return !hasChecksums || checksum.getValue() == ofBytesWithTheirOwnChecksum ? event : null;
  }
}
