package dev.koi.node.guard;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/**
 * The memory that daemon, launcher and guards share: the file {@code cells} in the run folder, whose
 * layout guard/README.md has. Whoever reads a word sees all that was stored before it.
 */
final class Cells {

  static final String FILE = "cells";
  static final String MAGIC = "KOICELL1";
  static final int COUNT = 256;
  static final int SIZE = 4096 + COUNT * 256;

  static final int NODE = 192;
  static final int NODE_BYTES = 64;
  static final int TREES = 256;
  static final int TREES_BYTES = 1024;

  /** Of the header. */
  enum Head {
    DAEMON(8),
    K(16),
    END(24),
    HANDOVER(32),
    FEED(40),
    TIMEOUT(48),
    LAUNCHER(56),
    /** Of the process trees: {@link #WITH_CGROUPS}, or another. */
    MODE(128),
    FED(136),
    SLOW(144),
    /** The launcher of a run before, whose scripts may live. */
    FORMER(152);

    static final long WITH_CGROUPS = 1;

    final int offset;

    Head(int offset) {
      this.offset = offset;
    }
  }

  /** Of a guard. */
  enum Vital {
    PID(64),
    BEAT(72),
    LATE(80);

    final int offset;

    Vital(int offset) {
      this.offset = offset;
    }

    int of(int guard) {
      return offset + 32 * guard;
    }
  }

  /** Of a cell. */
  enum Word {
    EPOCH(0),
    T0_BOOT(8),
    T0_RAW(16),
    SOFT(24),
    HARD(32),
    CUT(40),
    W(48),
    CLASS(56),
    RETRY(64),
    LATCH(72),
    PHASE(80),
    OWNER(88),
    ARMED(96),
    /** What a run before this one left: see {@link Legacy#cells}. */
    LEFT(112),
    LEFT_ARMED(120),
    SUSPENSION(248);

    final int offset;

    Word(int offset) {
      this.offset = offset;
    }

    int of(int cell) {
      return cellAt(cell) + offset;
    }
  }

  /** A word for each cell: see {@link #promotesAt}. */
  private static final int PROMOTES = TREES + TREES_BYTES;

  /** What the kernel counts a process's begin in. */
  static final long TICK = 10_000_000;

  private static final int GROUP = 128;
  static final int GROUP_BYTES = 120;
  private static final VarHandle WORD = ValueLayout.JAVA_LONG.varHandle();

  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /** Unmapped when nothing refers to it any more: who still reads it never finds it gone. */
  private final MemorySegment memory;

  private Cells(MemorySegment memory) {
    this.memory = memory;
  }

  /**
   * Puts a file in place, whole, and maps it. One that is there goes on in the memory of who has mapped it.
   *
   * @throws IOException if it cannot be written
   */
  static Cells create(Path runDir, byte[] content) throws IOException {
    replace(runDir.resolve(FILE), content);
    return open(runDir);
  }

  /**
   * Maps the file that is there.
   *
   * @throws IOException if it cannot be mapped, or has another size
   */
  static Cells open(Path runDir) throws IOException {
    Path file = runDir.resolve(FILE);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (channel.size() != SIZE) {
        throw new IOException(file + " has " + channel.size() + " bytes, not " + SIZE);
      }
      return new Cells(channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE, Arena.ofAuto()));
    }
  }

  /**
   * Replaces a file whole. Not durably: it is of this boot, and lies where writing needs no disk. Nobody else
   * reads it: it holds what frees an epoch, sealed in advance.
   */
  static void replace(Path file, byte[] content) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(fresh);
    Files.createFile(fresh, PRIVATE);
    Files.write(fresh, content);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Where a cell begins. */
  static int cellAt(int cell) {
    return 4096 + 256 * cell;
  }

  /**
   * Where it stands since when a cell's epoch may have had promotes, in the upper 48 bits, and where the
   * launcher counts those at work, in the others.
   */
  static int promotesAt(int cell) {
    return PROMOTES + 8 * cell;
  }

  /** Where a cell has the name of its group. */
  static int groupAt(int cell) {
    return cellAt(cell) + GROUP;
  }

  long get(int offset) {
    return (long) WORD.getAcquire(memory, (long) offset);
  }

  void set(int offset, long value) {
    WORD.setRelease(memory, (long) offset, value);
  }

  /** Stores it if it is more than what is there; only one thread at a time may store this word. */
  void advance(int offset, long value) {
    if (value > get(offset)) {
      set(offset, value);
    }
  }

  boolean compareAndSet(int cell, Word word, long expected, long value) {
    return WORD.compareAndSet(memory, (long) word.of(cell), expected, value);
  }

  long get(Head word) {
    return get(word.offset);
  }

  void set(Head word, long value) {
    set(word.offset, value);
  }

  long get(int cell, Word word) {
    return get(word.of(cell));
  }

  void set(int cell, Word word, long value) {
    set(word.of(cell), value);
  }

  /** The epoch that a guard has armed in a cell, or 0. */
  long armed(int cell, int guard) {
    return get(Word.ARMED.of(cell) + 8 * guard);
  }

  /** Clears a cell that no guard has armed, and names its group. */
  void name(int cell, String group) {
    byte[] text = group.getBytes(StandardCharsets.UTF_8);
    memory.asSlice(cellAt(cell), GROUP + GROUP_BYTES).fill((byte) 0);
    MemorySegment.copy(text, 0, memory, ValueLayout.JAVA_BYTE, groupAt(cell), text.length);
    VarHandle.releaseFence();
  }

  /** The cgroup below which the groups have their trees; null without cgroup v2. */
  @Nullable Path trees() {
    return get(Head.MODE) == Head.WITH_CGROUPS
        ? Path.of(memory.asSlice(TREES, TREES_BYTES).getString(0))
        : null;
  }

  /** All of it. While others store, words from different moments. */
  byte[] copy() {
    VarHandle.acquireFence();
    byte[] copy = memory.toArray(ValueLayout.JAVA_BYTE);
    VarHandle.acquireFence(); // arm64 may otherwise do later reads before these plain ones
    return copy;
  }
}
