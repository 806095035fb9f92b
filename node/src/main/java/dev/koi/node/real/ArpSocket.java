package dev.koi.node.real;

import static dev.koi.node.os.Libc.call;
import static dev.koi.node.os.Libc.link;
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
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A packet socket for ARP that never blocks. It calls libc, because Java has no such sockets. */
@SuppressWarnings("restricted")
final class ArpSocket implements AutoCloseable {
  static final int PACKET_BYTES = 28;

  private static final int AF_PACKET = 17;
  private static final int SOCK_DGRAM = 2;
  private static final int SOCK_NONBLOCK = 0x800;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int ADDRESS_BYTES = 20;
  private static final int PACKET_TYPE_OFFSET = 10;
  private static final int MAC_OFFSET = 12;
  private static final int PACKET_OTHERHOST = 3;
  private static final int EAGAIN = 11;

  /** More than the socket's buffer holds, so that only a flood ends a read early. */
  private static final int MAX_READS = 4096;

  private static final MethodHandle SOCKET =
      link("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle BIND =
      link("bind", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle SEND_TO =
      link(
          "sendto",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle RECEIVE_FROM =
      link(
          "recvfrom",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, ADDRESS));
  private static final MethodHandle CLOSE =
      link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private static final MethodHandle LIST_INTERFACES =
      link("getifaddrs", FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle FREE_INTERFACES =
      link("freeifaddrs", FunctionDescriptor.ofVoid(ADDRESS));

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
  private final MemorySegment packet = arena.allocate(PACKET_BYTES);
  private final MemorySegment destination = arena.allocate(ADDRESS_BYTES, 4);
  private final MemorySegment source = arena.allocate(ADDRESS_BYTES, 4);
  private final MemorySegment sourceSize = arena.allocate(JAVA_INT);
  private final int socket;

  /** It receives nothing before it is bound. */
  ArpSocket() throws IOException {
    socket =
        (int)
            call(() ->
                (int)
                    SOCKET.invokeExact(
                        errno, AF_PACKET, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (socket < 0) {
      throw new IOException(
          "cluster.tiebreak gateway cannot open a socket for ARP (errno "
              + errno.get(JAVA_INT, 0)
              + "): run koinode as root, or with CAP_NET_RAW");
    }
  }

  /** Returns whether the interface with this index is used from now on. */
  boolean bind(int index) {
    // A struct sockaddr_ll: family, protocol, interface, two types that only the kernel sets, and
    // the length of the MAC address.
    destination
        .asByteBuffer()
        .order(ByteOrder.nativeOrder())
        .putShort((short) AF_PACKET)
        .put(new byte[] {8, 6})
        .putInt(index)
        .put(new byte[] {0, 0, 0, 6});
    return call(() -> (int) BIND.invokeExact(errno, socket, destination, ADDRESS_BYTES)) == 0;
  }

  /** Returns whether the packet has left. */
  boolean send(long mac, byte[] bytes) {
    destination.asByteBuffer().putLong(MAC_OFFSET, mac << 16);
    packet.copyFrom(MemorySegment.ofArray(bytes));
    return call(() ->
        (long)
            SEND_TO.invokeExact(
                errno, socket, packet, packet.byteSize(), 0, destination, ADDRESS_BYTES))
        > 0;
  }

  /** The waiting packets, without those for other hosts or VLANs. */
  List<ByteBuffer> receive() {
    List<ByteBuffer> packets = new ArrayList<>();
    for (int i = 0; i < MAX_READS; i++) {
      sourceSize.set(JAVA_INT, 0, ADDRESS_BYTES);
      long size =
          call(() ->
              (long)
                  RECEIVE_FROM.invokeExact(
                      errno, socket, packet, packet.byteSize(), 0, source, sourceSize));
      // An interface that went down is reported once, ahead of the packets that still wait.
      if (size < 0 && errno.get(JAVA_INT, 0) == EAGAIN) {
        break;
      }
      if (size == PACKET_BYTES && source.get(JAVA_BYTE, PACKET_TYPE_OFFSET) < PACKET_OTHERHOST) {
        packets.add(ByteBuffer.wrap(packet.toArray(JAVA_BYTE)));
      }
    }
    return packets;
  }

  /**
   * Whether an interface of this machine has the MAC address; false if they cannot be listed.
   * Java's own list lacks those without an IP address, which answer ARP too.
   */
  boolean isLocal(long mac) {
    MemorySegment result = Arena.ofAuto().allocate(ADDRESS);
    if (call(() -> (int) LIST_INTERFACES.invokeExact(errno, result)) != 0) {
      return false;
    }
    MemorySegment first = result.get(ADDRESS, 0);
    boolean found = false;
    // A struct ifaddrs begins with the next one, a name, flags and an address.
    for (MemorySegment next = first; next.address() != 0; ) {
      MemorySegment entry = next.reinterpret(4 * ADDRESS.byteSize());
      MemorySegment address = entry.getAtIndex(ADDRESS, 3).reinterpret(ADDRESS_BYTES);
      found |=
          address.address() != 0
              && address.get(JAVA_SHORT, 0) == AF_PACKET
              && address.asByteBuffer().getLong(MAC_OFFSET) >>> 16 == mac;
      next = entry.get(ADDRESS, 0);
    }
    call(() -> {
      FREE_INTERFACES.invokeExact(errno, first);
      return 0;
    });
    return found;
  }

  @Override
  public void close() {
    call(() -> (int) CLOSE.invokeExact(errno, socket));
  }
}
