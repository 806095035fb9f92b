package dev.koi.node.real;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** Links and calls functions of libc. Each takes a segment for errno as its first argument. */
@SuppressWarnings("restricted")
final class Libc {
  interface Downcall {
    long run() throws Throwable;
  }

  private Libc() {}

  static long call(Downcall downcall) {
    try {
      return downcall.run();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable impossible) { // a downcall throws nothing of its own
      throw new IllegalStateException(impossible);
    }
  }

  static MethodHandle link(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        descriptor,
        Linker.Option.captureCallState("errno"));
  }
}
