package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.koi.config.EtcdConfig;
import dev.koi.config.EtcdInstallation;
import dev.koi.core.etcd.EtcdFailure;
import dev.koi.node.port.Etcd;
import dev.koi.node.port.Event;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The module itself is tested against a real etcd, in test/cluster/etcd/slow_etcd.py. */
@Timeout(60)
class EtcdModuleTest {

  private static final Path BUILT = Path.of("../build/etcd").toAbsolutePath();

  @AfterEach
  void forgetTheFolder() {
    System.clearProperty(EtcdInstallation.PROPERTY);
  }

  @Test
  void theDaemonHasNoneOfItsClassesAndSaysWhatToInstall() {
    for (String name : List.of("dev.koi.etcd.JetcdClient", "io.grpc.Status")) {
      assertThatThrownBy(() -> Class.forName(name)).isInstanceOf(ClassNotFoundException.class);
    }
    assertThatThrownBy(EtcdInstallation::classPath).hasMessageContaining("install koi-etcd");
  }

  @Test
  void itLoadsBesideTheDaemonsLibrariesAndReportsAClosedPort() throws Exception {
    assumeTrue(Files.isDirectory(BUILT), "bin/build has not run");
    System.setProperty(EtcdInstallation.PROPERTY, BUILT.toString());
    BlockingQueue<Event> inbox = new LinkedBlockingQueue<>();
    try (Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      URI url = URI.create("http://127.0.0.1:" + closed.getLocalPort());
      try (EtcdClient client =
          EtcdModule.open(EtcdConfig.of(List.of(url), "/k/"), inbox::add, (_, _) -> {})) {
        client.send(7, new Etcd.Request.Grant(2), Duration.ofMinutes(1));
        Event.FromEtcd event = (Event.FromEtcd) inbox.take();
        EtcdFailure failure = ((Etcd.Reply.Failed) event.reply()).failure();
        assertThat(event.ticket()).isEqualTo(7);
        assertThat(failure.cause()).isEqualTo(EtcdFailure.Cause.UNREACHABLE);
        assertThat(failure.detail()).startsWith(url + ": ");
      }
    }
  }
}
