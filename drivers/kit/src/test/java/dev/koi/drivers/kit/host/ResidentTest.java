package dev.koi.drivers.kit.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ResidentTest implements Driver {
  private static final String HEARTBEAT = "\0\377";

  private final Semaphore hanging = new Semaphore(0);
  private final Semaphore released = new Semaphore(0);
  private final ServerSocketChannel scripts;
  private final ServerSocketChannel daemon;
  private final Resident resident;

  ResidentTest(@TempDir Path folder) throws IOException {
    scripts = listen(folder.resolve("scripts"));
    daemon = listen(folder.resolve("daemon"));
    resident = new Resident(this, scripts);
  }

  private static ServerSocketChannel listen(Path path) throws IOException {
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(path));
  }

  @AfterEach
  void close() throws IOException {
    released.release();
    scripts.close();
    daemon.close();
  }

  @Override
  public int run(Invocation call, Output out) {
    if (call.master().equals("hang")) {
      hanging.release();
      released.acquireUninterruptibly();
    }
    out.line(call.action() + " " + call.get("PGDATA") + " " + call.master());
    return 91;
  }

  @Override
  public boolean isServerRunning(Invocation call) {
    return true;
  }

  private String script(String call) throws IOException {
    try (SocketChannel script = SocketChannel.open(scripts.getLocalAddress())) {
      script.write(ISO_8859_1.encode(call));
      resident.answer(scripts.accept());
      return new String(Channels.newInputStream(script).readAllBytes(), ISO_8859_1);
    }
  }

  private SocketChannel open() throws IOException {
    script(
        "status\0/\0PGDATA=/data\0KOI_MASTER=a\0KOI_CHANNEL_KEY=key\0KOI_CHANNEL=%s\0\0"
            .formatted(daemon.getLocalAddress()));
    SocketChannel channel = daemon.accept();
    expect(channel, "key");
    return channel;
  }

  private static void expect(SocketChannel channel, String text) throws IOException {
    InputStream in = Channels.newInputStream(channel);
    assertThat(new String(in.readNBytes(text.length()), ISO_8859_1)).isEqualTo(text);
  }

  @Test
  void aCallOnTheChannelKeepsTheOtherVariablesOfItsScript() throws IOException {
    try (SocketChannel channel = open()) {
      for (String master : new String[] {"b", "c"}) {
        channel.write(ISO_8859_1.encode("status\0/\0KOI_MASTER=" + master + "\0\0"));
        expect(channel, HEARTBEAT + "status /data " + master + "\n\0[");
      }
    }
    assertThat(script("follow\0/\0\0")).startsWith(HEARTBEAT + "follow");
  }

  @Test
  void noActionBeginsBesideAStatusThatKoiHasGivenUp() throws IOException {
    try (SocketChannel channel = open()) {
      channel.write(ISO_8859_1.encode("status\0/\0KOI_MASTER=hang\0\0"));
      hanging.acquireUninterruptibly();
      assertThat(script("sync\0/\0\0")).startsWith(HEARTBEAT + "sync");
    }
    assertThat(script("promote\0/\0\0")).isEmpty();
  }
}
