package dev.koi.node.os;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** Links and calls functions of libc. Each takes a segment for errno as its first argument. */
@SuppressWarnings("restricted")
public final class Libc {
  /** A call of a linked function. */
  public interface Downcall {
    long run() throws Throwable;
  }

  private Libc() {}

  public static long call(Downcall downcall) {
    try {
      return downcall.run();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable impossible) { // a downcall throws nothing of its own
      throw new IllegalStateException(impossible);
    }
  }

  public static MethodHandle link(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        descriptor,
        Linker.Option.captureCallState("errno"));
  }
}
