package dev.koi.node.real;

import dev.koi.config.file.DurableFiles;
import dev.koi.node.journal.FullDisk;
import dev.koi.node.journal.Reserve;
import dev.koi.node.port.DamagedFile;
import dev.koi.wire.journal.Scan;
import dev.koi.wire.journal.Segment;
import dev.koi.wire.state.DamagedState;
import dev.koi.wire.state.StateCodec;
import dev.koi.wire.state.StateDelta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A file of which only the latest version counts. Each is written behind the one before, into room that was
 * made in advance: then a flush writes these few bytes and nothing else. A new file, name or length takes
 * commits of the file system's own journal, which wait for what others have written. Beside a busy database
 * that can be a second, and a group without a master would wait for it.
 *
 * <p>The format is that of a {@link Segment} of the store's journal, with zeros behind. Each record ends
 * where a page does, and holds a length (4), the version, and zeros up to there. So what is appended is
 * one page: of several, a disk that loses its power may have written the later ones only, and that looks
 * like damage. A version that is longer begins a new file.
 *
 * <p>Of a state of version 2 only the first record is whole; later saves are {@link DeltaPages}.
 */
final class VersionFile implements AutoCloseable {

  static final int PAGE_BYTES = 4096;

  /** For so many more versions a new file has room: a planned move saves twice without a master. */
  private static final int ROOM_PAGES = 63;

  /** Holds a new file, unless its first version is larger than its room. */
  private static final int RESERVE_BYTES = 2 * (ROOM_PAGES + 1) * PAGE_BYTES;

  private final Path path;
  private final Path folder;
  private final Reserve reserve;

  /** Null: the file is made anew with the next version. */
  private @Nullable FileChannel channel;

  /** Which file that is: somebody may remove it, or put another in its place. */
  private @Nullable Object key;

  /** The latest version in that file. */
  private byte[] saved = new byte[0];

  private long number;
  private long place;
  private long length;

  VersionFile(Path path) {
    this.path = path;
    this.folder = path.toAbsolutePath().resolveSibling("");
    this.reserve = new Reserve(folder, path.getFileName() + ".reserve", RESERVE_BYTES);
  }

  /**
   * Writes a version durably.
   *
   * @throws IOException if it may not be on the disk; nor may the one before be, until another is saved
   */
  void save(byte[] version) throws IOException {
    try {
      if (!append(version)) {
        close();
        begin(version);
      }
      saved = version;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /** Call it after a save has been reported, since it may take as long as a new file. */
  void keepReserve() {
    try {
      if (reserve.mayFit()) {
        reserve.make();
      }
    } catch (IOException _) {
      // The saves go on without it, and report a fault of the disk themselves.
    }
  }

  /** False: not into this file. */
  private boolean append(byte[] version) throws IOException {
    if (channel == null || place >= length || channel.size() != length || !isThere()) {
      return false;
    }
    boolean delta = StateCodec.isVersion2(version);
    if (delta != StateCodec.isVersion2(saved)) {
      return false; // a file has one format, and the rename of the new one is the migration
    }
    ByteBuffer record = ByteBuffer.wrap(delta ? deltaPages(version) : record(version));
    if (record.limit() > (delta ? length - place : PAGE_BYTES)) {
      return false;
    }
    while (record.hasRemaining()) {
      place += channel.write(record, place);
    }
    channel.force(false);
    return true;
  }

  private byte[] deltaPages(byte[] version) throws IOException {
    try {
      return DeltaPages.write(number, place, StateDelta.between(saved, version));
    } catch (DamagedState e) {
      throw new IOException("not a state: " + e.getMessage(), e);
    }
  }

  private void begin(byte[] version) throws IOException {
    number = System.currentTimeMillis(); // another than before, for old blocks may come back
    byte[] head = Segment.head(number);
    place = head.length;
    byte[] record = record(version);
    int end = head.length + record.length;
    ByteBuffer file = ByteBuffer.allocate(end + ROOM_PAGES * PAGE_BYTES).put(head).put(record);
    replace(file.array());
    channel = FileChannel.open(path, StandardOpenOption.WRITE);
    key = key();
    place = end;
    length = file.capacity();
  }

  /** On a full disk the new file takes the reserve's space, and the old file's becomes the next reserve. */
  private void replace(byte[] content) throws IOException {
    try {
      DurableFiles.writeOwn(path, content);
    } catch (IOException e) {
      if (!(FullDisk.told(path, e) instanceof FullDisk) || !reserve.giveUp()) {
        throw e;
      }
      DurableFiles.sync(folder); // until then its blocks may not be free
      DurableFiles.writeOwn(path, content);
    }
  }

  /** As it is written at this place: up to the end of a page. */
  private byte[] record(byte[] version) {
    int begin = (int) (place % PAGE_BYTES) + Segment.FRAME_BYTES;
    int pages = Math.ceilDiv(begin + Integer.BYTES + version.length, PAGE_BYTES);
    ByteBuffer payload = ByteBuffer.allocate(pages * PAGE_BYTES - begin);
    return Segment.record(number, place, payload.putInt(version.length).put(version).array());
  }

  private boolean isThere() throws IOException {
    try {
      return key().equals(key);
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  private Object key() throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
  }

  /**
   * The latest version in a file that no process writes to. One that was cut off, since the machine stopped,
   * was not said to be saved.
   *
   * @return null if there is no such file
   * @throws DamagedFile if it is not what was written
   */
  static byte @Nullable [] latest(Path path) throws IOException {
    byte[] content;
    try {
      content = Files.readAllBytes(path);
    } catch (NoSuchFileException _) {
      return null;
    }
    ByteBuffer file = ByteBuffer.wrap(content);
    if (!Segment.isHead(file)) {
      return content; // one version as it is, or no state at all: who decodes it will say
    }
    byte[] first = firstOfVersion2(path, content);
    if (first != null) {
      return withDeltas(path, content, first);
    }
    return switch (Scan.of(file, file.getLong(8), true)) {
      case Scan.Damaged damaged -> throw new DamagedFile(path, damaged.place(), damaged.why());
      case Scan.Sound sound when sound.payloads().isEmpty() ->
          throw new DamagedFile(path, sound.end(), "there is no version in it");
      case Scan.Sound sound when isShortened(content, sound.payloads().getFirst()) ->
          throw new DamagedFile(path, content.length, "its end is missing, and perhaps later versions");
      case Scan.Sound sound -> version(path, sound.payloads().getLast());
    };
  }

  /** The payload of the first record if it is sound and holds a state of version 2, else null. */
  private static byte @Nullable [] firstOfVersion2(Path path, byte[] content) throws DamagedFile {
    ByteBuffer file = ByteBuffer.wrap(content);
    int before = Segment.HEAD_BYTES + Segment.FRAME_BYTES;
    int length = content.length < before ? -1 : file.getInt(Segment.HEAD_BYTES);
    if (length < 0 || length > content.length - before) {
      return null;
    }
    return Scan.of(file.limit(before + length), file.getLong(8), false) instanceof Scan.Sound sound
            && StateCodec.isVersion2(version(path, sound.payloads().getFirst()))
        ? sound.payloads().getFirst()
        : null;
  }

  private static byte[] withDeltas(Path path, byte[] content, byte[] first) throws DamagedFile {
    if (isShortened(content, first)) {
      throw new DamagedFile(path, content.length, "its end is missing, and perhaps later versions");
    }
    int from = Segment.HEAD_BYTES + Segment.FRAME_BYTES + first.length;
    long number = ByteBuffer.wrap(content).getLong(8);
    try {
      return StateDelta.apply(version(path, first), DeltaPages.read(path, content, number, from));
    } catch (DamagedState e) {
      throw new DamagedFile(path, from, String.valueOf(e.getMessage()));
    }
  }

  /** No loss of power does that: a file has its length before it has its name. */
  private static boolean isShortened(byte[] content, byte[] first) {
    return content.length < Segment.HEAD_BYTES + Segment.FRAME_BYTES + first.length + ROOM_PAGES * PAGE_BYTES;
  }

  /** Without the zeros behind it. */
  static byte[] version(Path path, byte[] payload) throws DamagedFile {
    int most = payload.length - Integer.BYTES;
    int length = most < 0 ? -1 : ByteBuffer.wrap(payload).getInt();
    if (length < 0 || length > most) {
      throw new DamagedFile(path, Segment.HEAD_BYTES, "it is a journal, and not of versions");
    }
    return Arrays.copyOfRange(payload, Integer.BYTES, Integer.BYTES + length);
  }

  @Override
  public void close() throws IOException {
    if (channel != null) {
      channel.close();
      channel = null;
    }
  }
}
