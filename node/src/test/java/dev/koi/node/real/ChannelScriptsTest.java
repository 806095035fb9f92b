package dev.koi.node.real;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.runner.Ending;
import dev.koi.node.port.Scripts.Launch;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ChannelScriptsTest {
  private static final List<String> SCRIPT =
      List.of("/bin/sh", "-c", "echo script; echo $KOI_CHANNEL; echo $KOI_CHANNEL_KEY");

  private final Inbox inbox = new Inbox();
  private final Path runDir;
  private final RealScripts launcher;
  private final ChannelScripts scripts;
  private long id;

  ChannelScriptsTest(@TempDir Path folder) throws IOException {
    runDir = Files.createDirectory(folder.resolve("run"));
    launcher =
        new RealScripts(
            new RealScripts.Home(GuardBinary.PATH, runDir), null, null, inbox, (_, _) -> {});
    scripts = new ChannelScripts(launcher, runDir, inbox, (_, _) -> {});
  }

  @AfterEach
  void theSocketIsRemoved() throws IOException {
    scripts.close();
    launcher.close();
    assertThat(ChannelSocket.beside(runDir)).doesNotExist();
  }

  private static Launch launch(long id, String action, String... more) {
    Map<String, String> variables =
        new HashMap<>(Map.of("KOI_ACTION", action, "KOI_MASTER", "a", "PASSWORD", "x"));
    for (int i = 0; i < more.length; i += 2) {
      variables.put(more[i], more[i + 1]);
    }
    return new Launch(id, SCRIPT, "/", variables, "db " + action, null);
  }

  private List<String> run(String action, String... more) {
    scripts.launch(launch(++id, action, more));
    return inbox.ending(id).lastLines();
  }

  private static SocketChannel connect(String path, String key) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
    send(channel, key);
    return channel;
  }

  /** The socket serves in order, so the channel is open once a later connection is turned away. */
  private SocketChannel open() throws IOException {
    List<String> offer = run("status");
    SocketChannel channel = connect(offer.get(1), offer.get(2));
    for (int i = 0; i < 2; i++) {
      try (SocketChannel stranger = connect(offer.get(1), "0".repeat(32))) {
        assertThat(receive(stranger)).isEmpty();
      }
    }
    return channel;
  }

  private static void send(SocketChannel channel, String text) throws IOException {
    channel.write(ISO_8859_1.encode(text));
  }

  private static String receive(SocketChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(4096);
    channel.read(bytes);
    return ISO_8859_1.decode(bytes.flip()).toString();
  }

  private String ask(SocketChannel channel, String... more) throws IOException {
    scripts.launch(launch(++id, "status", more));
    return receive(channel);
  }

  @Test
  void theChannelAnswersInPlaceOfTheScriptUntilTheServiceIsNotWell() throws IOException {
    try (SocketChannel channel = open()) {
      assertThat(ask(channel, "KOI_MASTER", "b"))
          .isEqualTo("status\0/\0KOI_ACTION=status\0KOI_MASTER=b\0\0");
      send(channel, "one\n\0\377two\n\0[");
      assertThat(inbox.ending(id))
          .isEqualTo(new Ending.Report(new Ending.Exited(91), List.of("one", "two")));
      ask(channel);
      send(channel, "\0\1");
      assertThat(inbox.ending(id).ending()).isEqualTo(new Ending.Exited(1));
      assertThat(receive(channel)).isEmpty();
      assertThat(run("status")).startsWith("script");
    }
  }

  @Test
  void anotherActionOrAChangedVariableClosesIt() throws IOException {
    try (SocketChannel channel = open()) {
      assertThat(run("demote")).containsExactly("script", "", "");
      assertThat(receive(channel)).isEmpty();
    }
    try (SocketChannel channel = open()) {
      assertThat(run("status", "PASSWORD", "y")).startsWith("script");
      assertThat(receive(channel)).isEmpty();
    }
  }

  @Test
  void aChangedFolderClosesIt() throws IOException {
    try (SocketChannel channel = open()) {
      scripts.changed("/");
      assertThat(receive(channel)).isEmpty();
      assertThat(run("status")).startsWith("script");
    }
  }

  @Test
  void aCallThatIsUnderWayOutlastsAnotherAction() throws IOException {
    try (SocketChannel channel = open()) {
      ask(channel);
      run("probe");
      send(channel, "\0Z");
      assertThat(inbox.ending(id - 1).ending()).isEqualTo(new Ending.Exited(90));
      assertThat(receive(channel)).isEmpty();
    }
  }

  @Test
  void theScriptRunsIfTheChannelEndsBeforeItsAnswer() throws IOException {
    try (SocketChannel channel = open()) {
      ask(channel);
      send(channel, "half an answer\n");
    }
    assertThat(inbox.ending(id).lastLines()).startsWith("script");
  }

  @Test
  void theScriptRunsIfTheChannelIsSilent() throws IOException {
    try (SocketChannel channel = open()) {
      ask(channel);
      assertThat(receive(channel)).isEmpty();
      assertThat(inbox.ending(id).lastLines()).startsWith("script");
    }
  }

  @Test
  void aCheckThatTimesOutGetsNoLateAnswer() throws IOException {
    try (SocketChannel channel = open()) {
      ask(channel);
      scripts.terminate(id);
      assertThat(inbox.ending(id).ending()).isEqualTo(new Ending.Signalled(15));
      assertThat(receive(channel)).isEmpty();
      assertThat(run("status")).startsWith("script");
    }
  }

  @Test
  void onlyPeriodicChecksAreAskedThere() {
    Launch status = launch(1, "status");
    Launch confirming = new Launch(1, SCRIPT, "/", status.environment(), "db status", null, true);
    assertThat(List.of(status, launch(1, "position", "KOI_POSITION", "monitor")))
        .allMatch(ChannelRules::isPeriodicCheck);
    assertThat(List.of(confirming, launch(1, "position", "KOI_POSITION", "final")))
        .noneMatch(ChannelRules::isPeriodicCheck);
    assertThat(ChannelRules.repeats(status, launch(2, "status", "KOI_PEERS", "b"))).isFalse();
  }
}
