package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands that open an encrypted export, as far as they need no daemon. */
class DecryptTest {

  private static final String PASSPHRASE = "caf\u00e9 au lait, please";
  private static final String EXPORT =
      """
      koi-encrypted-export 1
      AAAD6NzPTzR0uooJZ1LJq3E5qYj309CWukc0UsF7zPvKN5kmSXGv2c2RzlyXspX7A73k1dSIGmbD
      7vSgJ60x78+ObwWOCpNmVGeEi+IE67uqGIMRo4jxJ7n3Pn66uHZ85/0=
      """;

  private Path export;
  private Path passphrase;
  private Path plain;

  @BeforeEach
  void write(@TempDir Path folder) throws IOException {
    export = Files.writeString(folder.resolve("export"), EXPORT);
    passphrase = Files.writeString(folder.resolve("passphrase"), PASSPHRASE + "\r\n");
    plain = folder.resolve("plain");
  }

  private Run decrypt() {
    return Run.koi("config", "decrypt", "" + export, "" + plain, "--passphrase-file=" + passphrase);
  }

  @Test
  void writesAPrivateFileAndReplacesNone() throws IOException {
    assertThat(decrypt().code()).isZero();
    assertThat(plain).hasContent("group default { }");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(plain)))
        .isEqualTo("rw-------");
    Files.writeString(plain, "edited");
    assertThat(decrypt().err()).contains("plain: exists already");
    assertThat(plain).hasContent("edited");
  }

  @ParameterizedTest
  @CsvSource({
    "wrong, export: the passphrase is wrong",
    "'', passphrase: expected the passphrase as one line",
    "one|two, passphrase: expected the passphrase as one line"
  })
  void aBadPassphraseWritesNothing(String text, String error) throws IOException {
    Files.writeString(passphrase, text.replace('|', '\n'));
    Run run = decrypt();
    assertThat(run.code()).isOne();
    assertThat(run.err()).contains(error);
    assertThat(plain).doesNotExist();
  }

  @Test
  void damageIsNamedBeforeThePassphraseIsAsked() throws IOException {
    assertThat(Run.koi("apply", "" + export).err()).contains("add --passphrase-file");
    Files.writeString(export, EXPORT.substring(0, 90));
    assertThat(Run.koi("apply", "" + export).err()).contains("export: it is damaged");
  }

  @Test
  void aPassphraseFileNeverGoesWithAPlainExport() {
    Run run = Run.koi("export", "--passphrase-file", "" + passphrase);
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("needs --encrypted");
  }
}
