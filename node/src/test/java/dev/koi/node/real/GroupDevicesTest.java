package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.port.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupDevicesTest {

  @TempDir Path folder;

  @Test
  void aMountLearnsOfANewProviderWithoutAChangeOfItsSettings() throws IOException {
    write("20-files", "filesystem", "FS_DEVICE /dev/my-data/files");
    ServiceSpec before = mount();
    write("15-volumes", "lvm", "VOLUME_GROUP my-data");

    assertThat(before.environment()).doesNotContainKey("KOI_GROUP_DEVICES");
    assertThat(mount().environment())
        .containsEntry(
            "KOI_GROUP_DEVICES",
            "/dev/my-data/* lvm volumes\n/dev/mapper/my--data-[!-]* lvm volumes");
    assertThat(mount().options()).isEqualTo(before.options());
  }

  @Test
  void aMountLearnsOfThoseAboveItWithItsPriority() throws IOException {
    write("10-all", "filesystem", "");
    write("20-data", "filesystem", "");
    write("20-logs", "filesystem", "");
    Files.writeString(folder.resolve("10-all/service.conf"), "type script leftover /srv\n");
    Files.writeString(folder.resolve("20-data/service.conf"), "type script leftover /srv/data\n");
    Files.writeString(
        folder.resolve("20-logs/service.conf"), "type script leftover /srv/data/logs\n");

    assertThat(mount().environment()).containsEntry("KOI_OUTER_MOUNTS", "/srv/data");
  }

  private ServiceSpec mount() {
    var found = (Event.Found) new ServiceFolder(GroupName.DEFAULT, folder, folder, null).scan();
    return found.services().getLast();
  }

  private void write(String name, String template, String variable) throws IOException {
    Path service = Files.createDirectory(folder.resolve(name));
    Files.writeString(service.resolve(".template"), "template " + template + " { }\n");
    Files.writeString(
        service.resolve("service.conf"), "type script environment { " + variable + " }\n");
  }
}
