package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.contract.Failure;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A major version, such as 10.11. Its updates share their file formats and system tables. */
public record Version(int major, int minor) {
  private static final Pattern PLAIN = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})");
  private static final Pattern OF_PROGRAM =
      Pattern.compile("(?s).* (\\d{1,3})\\.(\\d{1,3})\\.\\d+(-\\d+)?-MariaDB.*");
  private static final int FRM_VERSION_OFFSET = 51;

  public static Version parse(String text) {
    return matched(PLAIN, text);
  }

  /** Takes what the server or one of its tools prints for {@code --version}. */
  public static Version ofProgram(String output) {
    return matched(OF_PROGRAM, output);
  }

  /** The version that has last written this table definition; empty if the file is none. */
  public static Optional<Version> ofDefinition(byte[] frm) {
    if (frm.length < FRM_VERSION_OFFSET + Integer.BYTES || frm[0] != (byte) 0xfe || frm[1] != 1) {
      return Optional.empty();
    }
    int id = ByteBuffer.wrap(frm).order(ByteOrder.LITTLE_ENDIAN).getInt(FRM_VERSION_OFFSET);
    return Optional.of(new Version(id / 10_000, id / 100 % 100));
  }

  private static Version matched(Pattern pattern, String text) {
    Matcher found = pattern.matcher(text);
    if (!found.matches()) {
      throw Failure.unparsable("a version of MariaDB, such as 11.8", text);
    }
    return new Version(Integer.parseInt(found.group(1)), Integer.parseInt(found.group(2)));
  }

  /** From 11.5 on, the current rows of a system-versioned table end in 2106 instead of 2038. */
  public boolean hasLongTimestamps() {
    return !isOlderThan(new Version(11, 5));
  }

  public boolean isOlderThan(Version other) {
    return major < other.major || (major == other.major && minor < other.minor);
  }

  @Override
  public String toString() {
    return major + "." + minor;
  }
}
