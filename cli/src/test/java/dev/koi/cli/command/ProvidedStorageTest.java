package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Local services that need a device or a mount of another service. */
class ProvidedStorageTest {

  @TempDir Path folder;

  @BeforeEach
  void configure() throws IOException {
    write(
        "koi.conf",
        """
        node { name a runner true }
        cluster { password long-enough-secret transport 127.0.0.1 }
        service { folder "%1$s/services" }
        group other { folder "%1$s/other" }
        """
            .formatted(folder));
    Files.createDirectories(folder.resolve("other"));
    write("services/15-volumes/.template", "template lvm { }\n");
    write(
        "services/15-volumes/service.conf", "type script environment { VOLUME_GROUP koi-test }\n");
  }

  @Test
  void aMountMayNameAMissingDeviceOnlyAfterItsProviderInTheSameGroup() {
    assertThat(addMount("/dev/koi-tset/files").err()).contains("volumes provides /dev/koi-test/*");
    assertThat(addMount("/dev/koi-test/files", "--priority", "15").err())
        .contains("does not exist", "lower priority number");
    assertThat(addMount("/dev/koi-test/files", "--group", "other").err())
        .contains("does not exist", "the group other needs a service");

    Run added = addMount("/dev/koi-test/files");

    assertThat(added.code()).as(added.err()).isZero();
    assertThat(added.out() + added.err()).contains("/dev/koi-test/files was not checked");
  }

  @Test
  void aCheckKnowsAMountThatTheSameFileAddsLater() throws IOException {
    write(
        "cluster.conf",
        """
        service app { priority 30 script validate { text "#!/bin/sh\\necho on $KOI_GROUP_MOUNTS" } }
        service mount { priority 20 leftover /srv/data }
        """);

    Run run = koi("apply", folder.resolve("cluster.conf").toString(), "--local", "--dry-run");

    assertThat(run.out()).as(run.err()).contains("default/app: on /srv/data");
  }

  @Test
  void aMountThatWouldHideAnEarlierOneIsRefused() throws IOException {
    write("services/20-logs/service.conf", "type script leftover " + folder + "/m/logs\n");
    write("cluster.conf", "service data { priority 21 leftover " + folder + "/m }\n");
    String advice = "and hide it. Give logs a priority of at least 21";

    Run applied = koi("apply", folder.resolve("cluster.conf").toString(), "--local", "--dry-run");

    assertThat(applied.out() + applied.err()).contains(advice);
    assertThat(addMount("/dev/koi-test/files", "--priority", "21").err()).contains(advice);
    assertThat(addMount("/dev/koi-test/files").code()).isZero();
  }

  private Run addMount(String device, String... more) {
    Stream<String> words =
        Stream.of("service", "add", "filesystem", "device=" + device, "directory=" + folder + "/m");
    return koi(Stream.concat(words, Stream.of(more)).toArray(String[]::new));
  }

  private Run koi(String... words) {
    Stream<String> first = Stream.of("-f", folder.resolve("koi.conf").toString());
    return Run.koi(Stream.concat(first, Stream.of(words)).toArray(String[]::new));
  }

  private void write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }
}
