package dev.koi.node.install;

import dev.koi.core.guard.Leftover;
import dev.koi.core.message.ClientPath;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringTokenizer;

/** Reads this machine's TCP connections. It blocks. */
final class TcpConnections {

  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String ESTABLISHED = "01";
  private static final String TIME_WAIT = "06";

  /**
   * That state lasts 6,000 ticks of 10 ms, so this is its first 10 s. More would let one connection
   * that never logged in last until {@code RecentClients} counts it.
   */
  private static final long JUST_CLOSED = 5_000;

  /** Of each table. A busy server has more, and they are in no particular order. */
  private static final int MAX_LINES = 20_000;

  private TcpConnections() {}

  static List<ClientPath> established() throws IOException {
    return read(false);
  }

  /**
   * With those that this end has just closed, since a web server's clients are rarely connected.
   */
  static List<ClientPath> recent() throws IOException {
    return read(true);
  }

  /** A line has a number, this end, the other end, the state, two queues, a timer and its ticks. */
  private static List<ClientPath> read(boolean withClosed) throws IOException {
    Set<ClientPath> all = new LinkedHashSet<>();
    for (Path table : TABLES.stream().filter(Files::exists).toList()) {
      try (BufferedReader reader = Files.newBufferedReader(table)) {
        reader.readLine(); // the heading
        String line;
        for (int read = 0; read < MAX_LINES && (line = reader.readLine()) != null; read++) {
          StringTokenizer fields = new StringTokenizer(line, " :");
          fields.nextToken();
          String own = fields.nextToken();
          int port = Integer.parseInt(fields.nextToken(), 16);
          String other = fields.nextToken();
          fields.nextToken();
          String state = fields.nextToken();
          if (state.equals(ESTABLISHED)
              || (withClosed && state.equals(TIME_WAIT) && ticksLeft(fields) > JUST_CLOSED)) {
            all.add(new ClientPath(address(other), address(own), port));
          }
        }
      }
    }
    return List.copyOf(all);
  }

  private static long ticksLeft(StringTokenizer afterState) {
    for (int skipped = 0; skipped < 3; skipped++) {
      afterState.nextToken();
    }
    return Long.parseLong(afterState.nextToken(), 16);
  }

  static String key(InetAddress address) {
    String text = address.getHostAddress();
    int zone = text.indexOf('%');
    return new Leftover(Leftover.Kind.ADDRESS, zone < 0 ? text : text.substring(0, zone)).key();
  }

  /** The kernel prints each four bytes as a number in the machine's own order. */
  private static String address(String hex) throws UnknownHostException {
    ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < hex.length(); at += 8) {
      bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 8, 16));
    }
    return key(InetAddress.getByAddress(bytes.array()));
  }
}
