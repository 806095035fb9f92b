package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Changed;
import dev.koi.node.port.Event;
import dev.koi.node.port.Reread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class RereadingTest {

  @TempDir private Path folder;

  private final BlockingQueue<Event> inbox = new LinkedBlockingQueue<>();

  @Test
  void whatWasReadIsComparedWithWhatTheNodeGoesBy() throws Exception {
    Options options = options();
    Reader reader = new Reader(options);
    Reread.Fresh first = (Reread.Fresh) said(reader, "priority 1");
    try (Logging.Open log = Logging.open(options, first.configuration(), first.name());
        Rereading files = new Rereading(reader, first, inbox::add, (_, _) -> {}, log)) {
      Reread.Fresh inPlace = read(files, "priority 2");
      assertThat(files.changes(inPlace)).extracting(Changed::key).containsExactly("node.priority");
      files.taken(inPlace);

      // Two readings, of which the first cannot be taken up, and was not when the second was read.
      Reread.Fresh useless = read(files, "priority 2 port 1");
      Reread.Fresh later = read(files, "priority 2");
      assertThat(files.changes(useless)).extracting(Changed::key).containsExactly("node.port");
      assertThat(files.current()).isEqualTo(inPlace);
      assertThat(files.changes(later)).isEmpty();
    }
  }

  @Test
  void anotherBackendIsRefusedAndSoIsAMissingPasswordFile() throws Exception {
    String etcd = "} cluster { electors a } store { backend etcd endpoints http://localhost ";
    Options options = options();
    Reader reader = new Reader(options);
    Reread.Fresh first = (Reread.Fresh) said(reader, etcd);
    try (Logging.Open log = Logging.open(options, first.configuration(), first.name());
        Rereading files = new Rereading(reader, first, inbox::add, (_, _) -> {}, log)) {
      write("} cluster { electors a");
      assertThat(files.readForReload().toString()).contains("store.backend cannot be changed by a reload");
      write(etcd + "prefix /other");
      assertThat(files.readForReload().toString()).contains("store.prefix cannot be changed by a reload");
      write(etcd + "user koi password_file " + folder.resolve("absent"));
      assertThat(files.readForReload())
          .isInstanceOfSatisfying(
              Reread.Mistakes.class,
              mistakes -> assertThat(mistakes.lines().getLast()).startsWith("store.password_file: "));
    }
  }

  @Test
  void aHandoverIsRefusedForAnUnusableCertificateFile() throws Exception {
    Path authority = Files.writeString(folder.resolve("ca.crt"), "no certificate");
    String etcd = "} cluster { electors a } store { backend etcd endpoints https://localhost ";
    Options options = options();
    Reader reader = new Reader(options);
    Reread.Fresh first = (Reread.Fresh) said(reader, etcd + "tls_ca " + authority);
    try (Logging.Open log = Logging.open(options, first.configuration(), first.name());
        Rereading files = new Rereading(reader, first, inbox::add, (_, _) -> {}, log)) {
      assertThat(files.readAsAtStart())
          .isInstanceOfSatisfying(
              Reread.Mistakes.class,
              mistakes -> assertThat(mistakes.lines().getFirst()).contains("store.tls_ca"));
    }
  }

  private Reread.Fresh read(Rereading files, String node) throws Exception {
    write(node);
    files.read(1);
    return (Reread.Fresh) ((Event.Reread) inbox.take()).what();
  }

  private Reread said(Reader reader, String node) throws IOException {
    write(node);
    return reader.read();
  }

  private void write(String node) throws IOException {
    Files.writeString(
        folder.resolve("koi.conf"),
        "node { name a %s }%ncluster { password \"correct horse battery\" }".formatted(node));
  }

  private Options options() {
    return new Options(
        List.of(folder.resolve("koi.conf")),
        null,
        EnumSet.noneOf(Options.Log.class),
        null,
        true,
        false,
        false);
  }
}
