package dev.koi.node.systemd;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/**
 * Sends the datagrams of sd_notify(3). It calls libc, because Java has no Unix datagram sockets.
 */
@SuppressWarnings("restricted")
final class NotifySocket {

  private static final int AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int EINTR = 4;
  private static final int PATH_OFFSET = 2;
  private static final int MAX_PATH = 107;

  private static final MethodHandle SOCKET =
      link("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle SEND_TO =
      link(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle CLOSE =
      link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private NotifySocket() {}

  /**
   * Sends one message; blocks while the receiver's queue is full.
   *
   * @param name a path, or an abstract name after {@code @}
   */
  static void send(String name, String message) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = address(arena, name);
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, message.getBytes(StandardCharsets.UTF_8));
      MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
      int socket = (int) SOCKET.invokeExact(errno, AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
      if (socket < 0) {
        throw new IOException("socket() failed with errno " + errno.get(JAVA_INT, 0));
      }
      try {
        int length = (int) address.byteSize();
        while ((long)
                SEND_TO.invokeExact(errno, socket, bytes, bytes.byteSize(), 0, address, length)
            < 0) {
          if (errno.get(JAVA_INT, 0) != EINTR) {
            throw new IOException("sendto() failed with errno " + errno.get(JAVA_INT, 0));
          }
        }
      } finally {
        int _ = (int) CLOSE.invokeExact(errno, socket);
      }
    } catch (IOException | RuntimeException | Error e) {
      throw e;
    } catch (Throwable impossible) { // a downcall throws nothing of its own
      throw new IllegalStateException(impossible);
    }
  }

  /** A struct sockaddr_un of exactly the name's length, which is part of an abstract name. */
  private static MemorySegment address(Arena arena, String name) throws IOException {
    byte[] path = name.getBytes(StandardCharsets.UTF_8);
    if (path.length > MAX_PATH || !(name.startsWith("/") || name.startsWith("@"))) {
      throw new IOException("it is not the address of a Unix socket");
    }
    if (name.startsWith("@")) {
      path[0] = 0;
    }
    MemorySegment address = arena.allocate(PATH_OFFSET + path.length, JAVA_SHORT.byteAlignment());
    address.set(JAVA_SHORT, 0, (short) AF_UNIX);
    MemorySegment.copy(path, 0, address, JAVA_BYTE, PATH_OFFSET, path.length);
    return address;
  }

  private static MethodHandle link(String name, FunctionDescriptor descriptor) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name),
        descriptor,
        Linker.Option.captureCallState("errno"));
  }
}
