package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.HostName;
import dev.koi.config.KeptName;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.node.journal.JournalFolder;
import dev.koi.node.port.Reread;
import dev.koi.wire.journal.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderTest {

  private static final NodeName FORMER = new NodeName("former-host");

  private static Reread.Fresh read(Path folder, String keys) throws IOException {
    String text =
        """
        node { elector true  runner false  state_dir "%s"  %s }
        cluster { password a-password-for-this-test  transport 127.0.0.1  electors former-host }
        """
            .formatted(folder, keys);
    Path file = Files.writeString(folder.resolve("koi.conf"), text);
    Options options =
        new Options(
            List.of(file), null, EnumSet.noneOf(Options.Log.class), null, true, false, false);
    return (Reread.Fresh) new Reader(options).readAtStart();
  }

  @Test
  void nodeKeepsItsNameUntilAnotherIsWritten(@TempDir Path folder) throws IOException {
    Reread.Fresh first = read(folder, "");
    assertThat(first.name()).isEqualTo(HostName.read());
    KeptName.update(first.configuration().node(), FORMER);

    assertThat(read(folder, "").name()).isEqualTo(FORMER);
    assertThat(read(folder, "").warnings()).noneMatch(text -> text.contains("does not list"));
    assertThat(read(folder, "name other").name()).hasToString("other");
  }

  @Test
  void nodeOfAnEarlierReleaseTakesItsNameFromItsStore(@TempDir Path folder) throws Exception {
    try (var journal = JournalFolder.open(Files.createDirectory(folder.resolve("store")))) {
      var member = new MemberId(FORMER, new UUID(1, 1));
      journal.begin(new Note.Identity(new UUID(2, 2), member), journal.stored());
    }

    assertThat(read(folder, "").name()).isEqualTo(FORMER);
  }

  @Test
  void nodeWithoutConfigurationIsToldHowToGetOne(@TempDir Path folder) {
    Path file = folder.resolve("koi.conf");
    Options options =
        new Options(
            List.of(file), null, EnumSet.noneOf(Options.Log.class), null, true, false, false);
    assertThat(new Reader(options).readAtStart())
        .isInstanceOfSatisfying(
            Reread.Mistakes.class,
            mistakes ->
                assertThat(mistakes.lines())
                    .satisfiesExactly(
                        cause -> assertThat(cause).contains(file + ": no such file"),
                        next -> assertThat(next).contains("`koi init`", "`koi join`")));
  }
}
