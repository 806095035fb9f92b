package dev.koi.node.install;

import dev.koi.config.Durations;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The built-in probes: a TCP connection, and an HTTP request. */
final class PortProbe {

  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/\\d\\.\\d (\\d{3})");
  private static final int STATUS_BYTES = "HTTP/1.1 200".length();

  private PortProbe() {}

  /**
   * Where the path ends; null if the service can be used. It blocks.
   *
   * @param address an IP address
   * @param path null: it only connects
   */
  static @Nullable String failure(
      String address, int port, @Nullable String path, Duration timeout) {
    int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
    String place = "port %d of %s".formatted(port, address);
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), millis);
      socket.setSoTimeout(millis);
      return path == null ? null : ask(socket, address, path, place);
    } catch (NoRouteToHostException _) {
      return "no machine answers for %s, or a firewall rejects port %d".formatted(address, port);
    } catch (ConnectException _) {
      return "%s answers, but refuses connections to port %d".formatted(address, port);
    } catch (SocketTimeoutException _) {
      return "%s does not answer within %s: a firewall drops it, or the address is on no machine"
          .formatted(place, Durations.text(timeout));
    } catch (IOException e) {
      return "cannot connect to %s: %s".formatted(place, e.getMessage());
    }
  }

  private static @Nullable String ask(Socket socket, String address, String path, String place) {
    String host = address.contains(":") ? "[" + address + "]" : address;
    String request =
        "GET %s HTTP/1.1\r\nHost: %s:%d\r\nUser-Agent: koi-probe\r\nConnection: close\r\n\r\n"
            .formatted(path, host, socket.getPort());
    String start;
    try {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      start = new String(socket.getInputStream().readNBytes(STATUS_BYTES), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "%s accepts connections, but does not answer: %s".formatted(place, e.getMessage());
    }
    Matcher status = STATUS_LINE.matcher(start);
    if (!status.matches()) {
      return place + " accepts connections, but does not answer with plain HTTP";
    }
    int code = Integer.parseInt(status.group(1));
    return code >= 200 && code < 400
        ? null
        : "%s answers %s with status %d".formatted(place, path, code);
  }
}
