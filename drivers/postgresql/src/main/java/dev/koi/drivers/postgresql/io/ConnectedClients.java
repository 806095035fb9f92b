package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.postgresql.plan.HostRules;
import dev.koi.drivers.postgresql.plan.LoginRules;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Compares the clients that are connected with access rules. Their sessions outlast any rule. */
public record ConnectedClients(Instance pg) {
  private static final int CONNECT_MILLIS = 2000;
  private static final int ATTEMPTS = 3;
  private static final int PAUSE_MILLIS = 2000;

  /** What keeps them, or any application, from logging in again now. */
  public List<Finding> lockedOut() {
    return LoginRules.findings(pg.call().node(), ask("logins", ""), ConnectedClients::answers);
  }

  /** Those whom this text of pg_hba.conf would newly reject. */
  public Optional<String> lockedOutBy(String rules) {
    List<String> clients = LoginRules.ofKind("rejected ", ask("locked-out", HostRules.rows(rules)));
    return clients.isEmpty() ? Optional.empty() : Optional.of(LoginRules.describe(clients));
  }

  private List<String> ask(String script, String planned) {
    return Text.lines(
        Psql.answer(
            new Server(pg)
                .sql()
                .within(10)
                .set("planned", planned)
                .set("subnets", String.join(" ", Interfaces.subnets()))
                .runScript(script)));
  }

  /** A server that is restarted, or a lost answer of DNS, is no outage. */
  private static boolean answers(String host, int port) {
    for (int attempt = 1; !answersNow(host, port); attempt++) {
      if (attempt == ATTEMPTS) {
        return false;
      }
      Time.sleep(PAUSE_MILLIS);
    }
    return true;
  }

  private static boolean answersNow(String host, int port) {
    try {
      return Stream.of(InetAddress.getAllByName(host)).anyMatch(each -> answers(each, port));
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private static boolean answers(InetAddress address, int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
      return true;
    } catch (IOException | IllegalArgumentException _) {
      return false;
    }
  }
}
