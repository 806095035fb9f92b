package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.NodeName;
import dev.koi.node.port.Reread;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderKeysTest {
  @TempDir Path folder;

  private Path write(String password) throws IOException {
    String text = "cluster {\n  password \"" + password + "\"\n  transport \"127.0.0.1\"\n}\n";
    return Files.writeString(folder.resolve("koi.conf"), text);
  }

  private static KeyRing keys(Reader reader) {
    Reread read = reader.readAtStart();
    assertThat(read).isInstanceOf(Reread.Fresh.class);
    return ((Reread.Fresh) read).keys();
  }

  @Test
  void theStartCheckStretchesOnlyANewPassword() throws IOException {
    List<Path> files = List.of(write("the first password"));
    Set<Options.Log> log = Set.of(Options.Log.CONSOLE);
    Reader reader =
        new Reader(new Options(files, new NodeName("a"), log, null, true, false, false));
    KeyRing atStart = keys(reader);
    Reader check = reader.unrestricted();
    assertThat(keys(check)).isSameAs(atStart);

    write("the second password");
    KeyRing changed = keys(check);
    assertThat(changed.isSameAs(atStart)).isFalse();
    assertThat(keys(check)).isSameAs(changed);
  }
}
