package dev.koi.node.real;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * _exit(2). {@link Runtime#halt} first waits up to 300 ms for threads that are in a system call.
 */
@SuppressWarnings("restricted")
public final class ImmediateExit {

  private final MethodHandle exit;

  /** Links it, which takes time. */
  public ImmediateExit() {
    Linker linker = Linker.nativeLinker();
    exit =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("_exit"),
            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));
  }

  /** Does not return. */
  public void exit(int code) {
    try {
      exit.invokeExact(code);
    } catch (Throwable impossible) { // a downcall throws nothing of its own
      throw new IllegalStateException("libc", impossible);
    }
  }
}
