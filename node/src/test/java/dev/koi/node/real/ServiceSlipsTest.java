package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServiceSetup.Fitness;
import dev.koi.node.port.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The runner keeps the last good settings of a service that a scan calls unusable. */
class ServiceSlipsTest {

  private static final String RUN = "type run\ncommand \"/bin/sleep 1000\"\nstop_timeout 30s\n";

  @TempDir Path home;
  private Path service;
  private ServiceFolder folder;

  @BeforeEach
  void makeFolder() throws IOException {
    service = Files.createDirectories(home.resolve("services/worker"));
    var guard = new RealScripts.Home(Path.of("/bin/true"), home);
    folder = new ServiceFolder(GroupName.DEFAULT, service.getParent(), home, guard);
  }

  @ParameterizedTest
  @CsvSource({
    "service.conf, type=run, write 'type VALUE'",
    "service.conf, '', nothing runs",
    "service.cnf, type run, did you mean service.conf?",
    "Service.conf, type run, did you mean service.conf?",
    "worker.jar, x, nothing runs"
  })
  void aFolderInWhichNothingRunsIsAProblem(String file, String text, String hint)
      throws IOException {
    Files.writeString(service.resolve(file), text);
    assertThat(scan().problems().toString()).contains(hint);
    assertThat(fitness()).as("as in earlier releases").isEqualTo(Fitness.FIT);
  }

  @Test
  void anEmptyFolderAndOtherFilesBesideScriptsAreNoProblem() throws IOException {
    assertThat(scan().problems()).isEmpty();
    Files.writeString(service.resolve(".gitkeep"), "");
    Files.writeString(service.resolve("README.md"), "later");
    assertThat(scan().problems()).isEmpty();
    for (String name : new String[] {"status", "restart", "remote", "stats", "stop~"}) {
      script(name);
    }
    script("start");
    Files.writeString(service.resolve("promoted"), "");
    Files.writeString(service.resolve("service.conf"), "[main]\nuser = bob\ntype = simple\n");
    assertThat(scan().problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"promte, promote", "Demote, demote", "stpo, stop", "statsu, status"})
  void aMisspeltScriptIsAProblem(String name, String meant) throws IOException {
    script("start");
    script(name);
    assertThat(scan().problems())
        .singleElement()
        .asString()
        .contains("worker/" + name, "did you mean " + meant + "?");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# type run\n",
        "type=run\ncommand=/bin/sleep 1000\n",
        "type: run\n",
        "\0\0\0",
        RUN + "status_timeout 5\n",
        RUN + "status_interval 500m\n"
      })
  void aSlipDoesNotReplaceGoodSettings(String text) throws IOException {
    write(RUN);
    assertThat(fitness()).isEqualTo(Fitness.FIT);
    write(text);
    assertThat(fitness()).isEqualTo(Fitness.UNUSABLE);
    assertThat(fitness()).as("at the next scan too").isEqualTo(Fitness.UNUSABLE);
    assertThat(scan().problems().toString()).contains("service.conf:");
    write(RUN);
    assertThat(scan().problems()).isEmpty();
  }

  @Test
  void aSlipThatWasThereAtTheStartStillRuns() throws IOException {
    write(RUN + "start_timeout 30\n");
    assertThat(scan().problems().toString()).contains("service.conf:4:15", "did you mean 30s?");
    write(RUN + "fall 2\nstart_timeout 30\n");
    assertThat(fitness()).isEqualTo(Fitness.FIT);
  }

  @Test
  void onlyAServiceWithScriptsCanDoWithoutItsFile() throws IOException {
    write(RUN);
    scan();
    Files.delete(service.resolve("service.conf"));
    assertThat(fitness()).isEqualTo(Fitness.UNUSABLE);
    script("start");
    assertThat(fitness()).isEqualTo(Fitness.FIT);

    write("environment { A b }\n");
    scan();
    Files.move(service.resolve("service.conf"), service.resolve("service.cnf"));
    assertThat(fitness()).isEqualTo(Fitness.UNUSABLE);
    Files.delete(service.resolve("service.cnf"));
    assertThat(fitness()).isEqualTo(Fitness.FIT);
  }

  /** A slip inside the command's own words is another command, which koi cannot know. */
  @Test
  void noSingleCharacterSlipChangesWhatRuns() throws IOException {
    write(RUN);
    var good = scan().services().getFirst();
    SplittableRandom random = new SplittableRandom(1);
    String keys = "aemst0 \n;#=:{}\"";
    for (int i = 0; i < 600; i++) {
      int at = random.nextInt(RUN.length());
      String typed = random.nextInt(3) == 0 ? "" : "" + keys.charAt(random.nextInt(keys.length()));
      String text = RUN.substring(0, at) + typed + RUN.substring(at + random.nextInt(2));
      if (at > RUN.indexOf('"') && at <= RUN.lastIndexOf('"')) {
        continue;
      }
      write(RUN);
      scan();
      write(text);
      Event.Found found = scan();
      var read = found.services().getFirst();
      if (read.setup().fitness() == Fitness.FIT) {
        assertThat(read.options().type()).as(text).isEqualTo(good.options().type());
        assertThat(read.options().timeouts().values()).as(text).allMatch(t -> t.toMillis() >= 100);
      } else {
        assertThat(found.problems().toString()).as(text).contains("service.conf:");
      }
    }
  }

  private Event.Found scan() {
    return (Event.Found) folder.scan();
  }

  private Fitness fitness() {
    return scan().services().getFirst().setup().fitness();
  }

  private void write(String text) throws IOException {
    Files.writeString(service.resolve("service.conf"), text);
  }

  private void script(String name) throws IOException {
    Path file = Files.writeString(service.resolve(name), "#!/bin/sh\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
