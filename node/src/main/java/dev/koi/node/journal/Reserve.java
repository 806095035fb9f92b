package dev.koi.node.journal;

import dev.koi.config.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Room for term and vote on a disk that others have filled (SAFETY E1): a file that is good for nothing but
 * to be removed. A voter that cannot write down its vote cannot vote, and disks that fill on every machine at
 * once would leave nobody who can elect. The state file has one too, for its next copy (SAFETY R1).
 */
public final class Reserve {

  static final String NAME = "reserve";

  /** Hundreds of votes; and one block, where blocks are as large as they come. */
  static final int BYTES = 64 << 10;

  private final Path folder;
  private final Path file;
  private final Drive drive;
  private final long size;
  private boolean held;

  Reserve(Path folder, Drive drive) {
    this(folder, NAME, BYTES, drive);
  }

  /** One of this name and size, for another file than the journal. */
  public Reserve(Path folder, String name, long size) {
    this(folder, name, size, Drive.REAL);
  }

  private Reserve(Path folder, String name, long size, Drive drive) {
    this.folder = folder;
    this.file = folder.resolve(name);
    this.size = size;
    this.drive = drive;
  }

  /** Whether it is there. */
  boolean isHeld() {
    return held;
  }

  /** Whether it is not held, and the file system does not deny that there is room for it. */
  public boolean mayFit() {
    return !held && mayHaveRoomFor(size);
  }

  private boolean mayHaveRoomFor(long bytes) {
    File disk = folder.toFile();
    return disk.getTotalSpace() == 0 || disk.getFreeSpace() >= bytes; // a tmpfs without a limit says 0
  }

  /** Makes it if it is not there, and if there is room. */
  public void make() throws IOException {
    held = held || (Files.exists(file) && Files.size(file) == size);
    if (!held) {
      Files.deleteIfExists(file);
      held = fits(size, aside -> Files.move(aside, file));
    }
  }

  /**
   * Whether so much fits beside it: it is written, and removed again. The file system is asked first, since a
   * trial that fails takes the last room from others for a moment. Only its no counts: a quota may be less.
   */
  boolean leavesRoomFor(long bytes) throws IOException {
    if (!mayHaveRoomFor(bytes) || !fits(bytes, Files::delete)) {
      return false;
    }
    DurableFiles.sync(folder); // until then its blocks may not be free, and the next record finds none
    return true;
  }

  /** What becomes of a file that found room. */
  private interface Use {
    void of(Path aside) throws IOException;
  }

  /** False: there is no room, and nothing is left of the attempt. */
  private boolean fits(long bytes, Use use) throws IOException {
    Path aside = folder.resolve(file.getFileName() + JournalFolder.ASIDE);
    try {
      fill(aside, bytes);
      use.of(aside);
      return true;
    } catch (IOException e) {
      Files.deleteIfExists(aside);
      if (!(FullDisk.told(file, e) instanceof FullDisk)) {
        throw e;
      }
      return false;
    }
  }

  /** Noise, and never the same: zeros take no room where the file system compresses. */
  private void fill(Path aside, long bytes) throws IOException {
    SplittableRandom random = new SplittableRandom(bytes);
    byte[] noise = new byte[BYTES];
    Set<StandardOpenOption> options =
        Set.of(
            StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
    try (FileChannel channel = FileChannel.open(aside, options)) {
      for (long place = 0; place < bytes; place += BYTES) {
        random.nextBytes(noise);
        ByteBuffer rest = ByteBuffer.wrap(noise, 0, (int) Math.min(BYTES, bytes - place));
        while (rest.hasRemaining()) {
          drive.write(channel, rest, place + rest.position());
        }
      }
      drive.force(channel, true);
    }
  }

  /**
   * Gives it up.
   *
   * @return whether there was anything to give up
   */
  public boolean giveUp() throws IOException {
    held = false;
    try {
      return Files.deleteIfExists(file);
    } catch (IOException e) {
      throw FullDisk.told(file, e);
    }
  }
}
