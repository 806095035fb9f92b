package dev.koi.drivers.mariadb.facts;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** One event of a binary log or a relay log, with its header and any checksum. */
public final class LogEvent {
  public static final int HEADER_BYTES = 19;

  private static final int QUERY = 2;
  private static final int FORMAT_DESCRIPTION = 15;
  private static final int XID = 16;
  private static final int XA_PREPARE = 38;
  private static final int GTID = 162;
  private static final int GTID_LIST = 163;
  private static final int COMPRESSED_QUERY = 165;
  private static final int CHECKSUM_BYTES = 4;
  private static final int LONGEST_XA_STATEMENT = 300;

  private final ByteBuffer bytes;
  private final int checksumBytes;

  /** Takes the whole event, or of a long one its beginning. */
  public LogEvent(byte[] start, boolean hasChecksum) {
    checksumBytes = hasChecksum ? CHECKSUM_BYTES : 0;
    bytes = ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN);
  }

  private long unsigned(int at) {
    return Integer.toUnsignedLong(bytes.getInt(at));
  }

  private int type() {
    return bytes.get(4) & 0xff;
  }

  /** In seconds since 1970. */
  public long time() {
    return unsigned(0);
  }

  public long length() {
    return unsigned(9);
  }

  /** Its checksum ignores a flag that changes when the file is closed. */
  public boolean describesFormat() {
    return type() == FORMAT_DESCRIPTION;
  }

  /** Of an event that describes the format: how the following ones are checked. 0 is not at all. */
  public int checksumAlgorithm() {
    return bytes.get(bytes.limit() - CHECKSUM_BYTES - 1) & 0xff;
  }

  /** Of an event that describes the format: the server that has written the file. */
  public Version writer() {
    return Version.ofProgram(" " + UTF_8.decode(bytes.slice(HEADER_BYTES + 2, 50)));
  }

  public boolean beginsTransaction() {
    return type() == GTID;
  }

  public Gtid gtid() {
    return new Gtid(unsigned(HEADER_BYTES + 8), unsigned(5), bytes.getLong(HEADER_BYTES));
  }

  /** Of an event that begins a transaction: it is one statement without a COMMIT, such as DDL. */
  public boolean isStandalone() {
    return (bytes.get(HEADER_BYTES + 12) & 1) != 0;
  }

  public boolean endsTransaction(boolean standalone) {
    return switch (type()) {
      case XID, XA_PREPARE -> true;
      case COMPRESSED_QUERY -> standalone;
      case QUERY -> standalone || List.of("COMMIT", "ROLLBACK").contains(shortStatement());
      default -> false;
    };
  }

  /** The statement of a query that could end a transaction by its length; else the empty text. */
  public String shortStatement() {
    if (type() != QUERY) {
      return "";
    }
    int database = bytes.get(HEADER_BYTES + 8) & 0xff;
    int variables = bytes.getShort(HEADER_BYTES + 11) & 0xffff;
    int start = HEADER_BYTES + 13 + variables + database + 1;
    long size = length() - checksumBytes - start;
    return size < 0 || size > LONGEST_XA_STATEMENT || length() != bytes.limit()
        ? ""
        : UTF_8.decode(bytes.slice(start, (int) size)).toString();
  }

  public boolean preparesXa() {
    return type() == XA_PREPARE;
  }

  /** Of the first event of a binary log: no server has closed the file. */
  public boolean isFileInUse() {
    return (bytes.get(HEADER_BYTES - 2) & 1) != 0;
  }

  public boolean listsState() {
    return type() == GTID_LIST;
  }

  /** What the server had written before this file. */
  public GtidState state() {
    List<Gtid> entries = new ArrayList<>();
    int count = bytes.getInt(HEADER_BYTES) & 0x0fffffff;
    for (int at = HEADER_BYTES + 4; entries.size() < count; at += 16) {
      entries.add(new Gtid(unsigned(at), unsigned(at + 4), bytes.getLong(at + 8)));
    }
    return new GtidState(entries);
  }
}
