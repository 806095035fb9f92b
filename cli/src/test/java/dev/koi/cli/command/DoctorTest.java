package dev.koi.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.support.Redactor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code koi doctor} on a machine without a daemon. */
class DoctorTest {

  private static final String TOKEN = "koi_ci_" + "ab".repeat(32);

  private static final List<String> KNOWN =
      List.of(
          "planted-password",
          "planted-fence",
          "planted-argument",
          "planted-hook",
          "planted-tls",
          "planted-env",
          "planted-param",
          "planted-file",
          "planted-slack",
          "planted-login",
          "planted-command",
          "planted-defined-fence",
          "planted-defined-env",
          "planted-defined-file",
          "pw42",
          TOKEN);

  private Path plant(Path folder) throws IOException {
    Path service =
        Files.createDirectories(folder.resolve("services/db/secrets")).resolve("..").normalize();
    Files.writeString(service.resolve("secrets/admin"), "planted-file\n");
    Files.writeString(
        service.resolve("service.conf"),
        """
        role master ; planted-comment
        command "/bin/db --password=planted-command"
        environment { URL planted-env PW pw42 }
        params { login planted-param }
        """);
    plantDefinition(folder);
    Files.writeString(folder.resolve("tls.key"), "planted-tls\n");
    Files.writeString(
        folder.resolve("log"), "a script said " + String.join(" and ", KNOWN) + " today\n");
    Path conf = folder.resolve("koi.conf");
    Files.writeString(
        conf,
        """
        node { name a runner true state_dir "@/missing" run_dir "@/run" logfile "@/log" }
        cluster { password planted-password pasword planted-typo } ; planted-comment
        service { folder "@/services" }
        api { tls_key "@/tls.key" }
        notify { webhooks "http://127.0.0.1:1/planted-hook" slack "http://127.0.0.1:1/planted-slack"
          alertmanager "http://me:planted-login@127.0.0.1:1" }
        fence { command "/bin/off planted-argument" node b { agent fence_x password planted-fence } }
        """
            .replace("@/", folder + "/"));
    Files.setPosixFilePermissions(conf, PosixFilePermissions.fromString("rw-------"));
    return conf;
  }

  /** A group and a fence agent that only the node's copy of the cluster definition has. */
  private void plantDefinition(Path folder) throws IOException {
    Files.writeString(
        Files.createDirectory(folder.resolve("koi.conf.cluster")).resolve("settings.conf"),
        """
        fence { node c { password planted-defined-fence } }
        group web { folder "%s/web" }
        """
            .formatted(folder));
    Path service = Files.createDirectories(folder.resolve("web/app"));
    Files.writeString(service.resolve("service.conf"), "environment { PW planted-defined-env }\n");
    Files.writeString(service.resolve("app.pem"), "planted-defined-file\n");
    Files.writeString(
        service.resolve(".cluster"), "place web/app\nfiles { app.pem data-private:00 }\n");
  }

  @Test
  void theArchiveHoldsNoPlantedSecret(@TempDir Path folder) throws IOException {
    Path archive = folder.resolve("support.zip");
    Run run = Run.koi("-f", plant(folder).toString(), "doctor", "--bundle", archive.toString());
    assertThat(run.code()).as(run.err()).isEqualTo(4);
    assertThat(run.out()).contains("no koinode answers");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)))
        .isEqualTo("rw-------");
    StringBuilder all = new StringBuilder();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        all.append(entry.getName()).append('\n').append(new String(zip.readAllBytes(), UTF_8));
      }
    }
    assertThat(all.toString())
        .contains(
            "doctor.json",
            "node.name a",
            "role master",
            "URL [hidden]",
            "a script said [hidden] and")
        .doesNotContain("planted", "pw42", TOKEN);
  }

  @Test
  void anExistingFileIsNotReplaced(@TempDir Path folder) throws IOException {
    Path archive = Files.writeString(folder.resolve("support.zip"), "mine");
    Run run = Run.koi("-f", plant(folder).toString(), "doctor", "--bundle", archive.toString());
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err()).contains("exists already");
    assertThat(archive).hasContent("mine");
  }

  @Test
  void overlappingSecretsAreRemovedWhole() {
    Redactor redactor = new Redactor();
    List.of("abcdefgh", "efghijkl", "pw").forEach(redactor::add);
    assertThat(redactor.text("abcdefghijkl, pw, upward")).isEqualTo("[hidden], [hidden], upward");
  }
}
