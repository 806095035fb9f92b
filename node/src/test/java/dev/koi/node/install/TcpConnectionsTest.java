package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ClientPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

class TcpConnectionsTest {

  @Test
  void theKernelsTablesGiveBothEndsOfAConnectionAndNoListener() throws IOException {
    InetAddress server = InetAddress.ofLiteral("127.0.0.2");
    try (var listener = new ServerSocket(0, 1, server);
        var _ = new Socket(server, listener.getLocalPort(), InetAddress.ofLiteral("127.0.0.3"), 0);
        var _ = listener.accept()) {
      List<ClientPath> found = TcpConnections.established();
      assertThat(found)
          .filteredOn(each -> each.port() == listener.getLocalPort())
          .filteredOn(each -> each.address().equals("127.0.0.2"))
          .containsOnly(new ClientPath("127.0.0.3", "127.0.0.2", listener.getLocalPort()));
    }
  }

  @Test
  void aClientWhoseConnectionTheServerHasClosedIsRecent() throws IOException {
    InetAddress server = InetAddress.ofLiteral("127.0.0.2");
    try (var listener = new ServerSocket(0, 1, server)) {
      int port = listener.getLocalPort();
      try (var client = new Socket(server, port, InetAddress.ofLiteral("127.0.0.3"), 0)) {
        listener.accept().close();
        assertThat(client.getInputStream().read()).isEqualTo(-1);
      }
      var path = new ClientPath("127.0.0.3", "127.0.0.2", port);
      assertThat(TcpConnections.recent()).contains(path);
      assertThat(TcpConnections.established()).doesNotContain(path);
    }
  }
}
