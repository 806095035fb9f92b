package dev.koi.cli.setup;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes this process the user who owns a folder. New files there are then that user's, and a link
 * that the user has put there cannot make root write elsewhere.
 */
public final class FolderOwner {

  private static final int ROOT = 0;

  private FolderOwner() {}

  /**
   * For good, if this is root.
   *
   * @throws IOException if this is another user, or the folder is missing
   */
  public static void become(Path folder) throws IOException {
    int owner = (Integer) Files.getAttribute(folder, "unix:uid");
    int group = (Integer) Files.getAttribute(folder, "unix:gid");
    boolean isOwner;
    try {
      int user = (int) function("geteuid").invokeExact();
      isOwner = user == owner || (user == ROOT && changeTo(owner, group));
    } catch (Throwable e) {
      throw new IllegalStateException("libc cannot be called", e);
    }
    if (!isOwner) {
      throw new IOException(
          "%s belongs to %s: run this as that user or as root"
              .formatted(folder, Files.getOwner(folder).getName()));
    }
  }

  /** libc applies each call to all threads. */
  private static boolean changeTo(int user, int group) throws Throwable {
    return (int) function("setgroups", JAVA_LONG, ADDRESS).invokeExact(0L, MemorySegment.NULL) == 0
        && (int) function("setgid", JAVA_INT).invokeExact(group) == 0
        && (int) function("setuid", JAVA_INT).invokeExact(user) == 0;
  }

  @SuppressWarnings("restricted") // Java has no other way to change the user
  private static MethodHandle function(String name, MemoryLayout... arguments) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
  }
}
