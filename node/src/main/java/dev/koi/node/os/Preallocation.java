package dev.koi.node.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** Takes disk space for what will be appended to a file. The file's length and content stay. */
public final class Preallocation {
  private static final int O_WRONLY = 1;
  private static final int O_CLOEXEC = 0x80000;
  private static final int FALLOC_FL_KEEP_SIZE = 1;

  private static final MethodHandle OPEN =
      Libc.link("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle FALLOCATE =
      Libc.link(
          "fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle CLOSE =
      Libc.link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private Preallocation() {}

  /** False if the disk lacks the space, or its file system cannot do this. */
  public static boolean allocate(Path file, long from, long bytes) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
      MemorySegment name = arena.allocateFrom(file.toString());
      int open = (int) Libc.call(() -> (int) OPEN.invokeExact(errno, name, O_WRONLY | O_CLOEXEC));
      if (open < 0) {
        return false;
      }
      long result =
          Libc.call(
              () -> (int) FALLOCATE.invokeExact(errno, open, FALLOC_FL_KEEP_SIZE, from, bytes));
      Libc.call(() -> (int) CLOSE.invokeExact(errno, open));
      return result == 0;
    }
  }
}
