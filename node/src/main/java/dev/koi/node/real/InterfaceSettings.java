package dev.koi.node.real;

import static dev.koi.node.os.Libc.call;
import static dev.koi.node.os.Libc.link;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Writes an interface's IPv4 settings by netlink, which also works if /proc/sys is read-only. */
final class InterfaceSettings {
  /** IPV4_DEVCONF_ARP_EVICT_NOCARRIER of linux/ip.h. */
  static final short ARP_EVICT_NOCARRIER = 33;

  private static final int AF_INET = 2;
  private static final int AF_NETLINK = 16;
  private static final int SOCK_RAW = 3;
  private static final int SOCK_CLOEXEC = 0x80000;
  private static final int NETLINK_ROUTE = 0;
  private static final short RTM_SETLINK = 19;
  private static final short NLM_F_REQUEST = 1;
  private static final int NLA_F_NESTED = 0x8000;
  private static final int IFLA_AF_SPEC = 26;
  private static final int IFLA_INET_CONF = 1;
  private static final int REQUEST_BYTES = 52;

  private static final MethodHandle SOCKET =
      link("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle SEND =
      link("send", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle CLOSE =
      link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private InterfaceSettings() {}

  /**
   * The kernel has handled the request when this returns. It refuses without CAP_NET_ADMIN, so the
   * caller must read the setting to learn the result.
   */
  static void requestOff(int index, short setting) {
    Arena arena = Arena.ofAuto();
    MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
    MemorySegment request = arena.allocate(REQUEST_BYTES, 4);
    ByteBuffer bytes = request.asByteBuffer().order(ByteOrder.nativeOrder());
    // A struct nlmsghdr, a struct ifinfomsg, and three attributes that each hold all that follows.
    bytes.putInt(REQUEST_BYTES).putShort(RTM_SETLINK).putShort(NLM_F_REQUEST).putLong(0);
    bytes.putInt(0).putInt(index).putLong(0);
    for (int type : new int[] {IFLA_AF_SPEC, AF_INET, IFLA_INET_CONF}) {
      bytes.putShort((short) bytes.remaining()).putShort((short) (type | NLA_F_NESTED));
    }
    bytes.putShort((short) bytes.remaining()).putShort(setting).putInt(0);
    int kind = SOCK_RAW | SOCK_CLOEXEC;
    int socket = (int) call(() -> (int) SOCKET.invokeExact(errno, AF_NETLINK, kind, NETLINK_ROUTE));
    if (socket >= 0) {
      call(() -> (long) SEND.invokeExact(errno, socket, request, request.byteSize(), 0));
      call(() -> (int) CLOSE.invokeExact(errno, socket));
    }
  }
}
