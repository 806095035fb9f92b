package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.services.SecretFiles;
import dev.koi.services.ServiceConf;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedactionTest {

  @TempDir Path service;

  @Test
  void theLinesAndPasswordsOfSecretFilesAreHiddenAndOrdinaryWordsStay() throws IOException {
    Files.writeString(
        Files.createDirectory(service.resolve("secrets")).resolve("client"), "dummy1\n");
    Files.writeString(service.resolve(SecretFiles.LIST), "app.ini\nmissing\n");
    Files.writeString(
        service.resolve("app.ini"),
        "role = master\nexport API_KEY='dummy 2'\nrequirepass dummy3\ndone\n");
    Files.writeString(service.resolve("plain.ini"), "public");

    assertThat(
            Redaction.ofFilesIn(service)
                .apply("dummy1, dummy 2, dummy3, role = master: public master done"))
        .isEqualTo("(secret), (secret), (secret), (secret): public master done");
  }

  @Test
  void aSecretThatIsCutWithItsLineIsHidden() {
    Redaction redaction = new Redaction(List.of("abcdefghijkl"));
    assertThat(Stream.of("is abcdefg…", "…ghijkl is", "…cdefgh…", "is other…").map(redaction))
        .containsExactly("is (secret)…", "…(secret) is", "(secret)", "is other…");
  }

  @Test
  void thePathOfAKeyIsNoSecret() {
    String conf = "type script\nenvironment { TLS_KEY /etc/app/own\nAPI_KEY /dummy }\n";
    assertThat(
            Redaction.of(ServiceConf.parse("service.conf", conf).options())
                .apply("/etc/app/own /dummy"))
        .isEqualTo("/etc/app/own (secret)");
  }
}
