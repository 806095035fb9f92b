package dev.koi.services.template;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.ServiceConf;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class GroupStorageTest {

  private final GroupStorage storage =
      new GroupStorage(
          List.of(
              member("mirror", 10, "drbd", "", "/dev/drbd0"),
              member("unordered", null, "drbd", "", "/dev/drbd1"),
              member("volumes", 15, "lvm", "", "/dev/data/*"),
              member("files", 20, "filesystem", "leftover /srv/a leftover /dev/data/a"),
              member("own", 30, "", "leftover /srv/b leftover 10.0.0.9")));

  private static GroupStorage.Member member(
      String name, Integer priority, String template, String conf, String... devices) {
    ServiceOptions options = ServiceConf.parse("service.conf", "type script " + conf).options();
    return new GroupStorage.Member(name, priority, template, options, List.of(devices));
  }

  @Test
  void aCheckLearnsOnlyOfServicesWithALowerPriorityNumber() {
    assertThat(storage.checkVariables(15, List.of()))
        .isEqualTo(Map.of("KOI_GROUP_DEVICES", "/dev/drbd0 drbd mirror", "KOI_GROUP_MOUNTS", ""));
    assertThat(storage.checkVariables(null, List.of()).values()).containsOnly("");
    assertThat(storage.checkVariables(31, List.of(Leftover.named("/srv/c"))))
        .containsEntry("KOI_GROUP_MOUNTS", "/srv/a\n/srv/b\n/srv/c");
  }

  @Test
  void onlyTheScriptsOfTemplatesGetTheDevices() {
    assertThat(storage.scriptVariables("files"))
        .isEqualTo(Map.of("KOI_GROUP_DEVICES", "/dev/drbd0 drbd mirror\n/dev/data/* lvm volumes"));
    assertThat(storage.scriptVariables("mirror")).isEmpty();
    assertThat(storage.scriptVariables("own")).isEmpty();
  }

  @Test
  void aVolumeGroupOnDrbdIsNoSharedDisk() {
    String conf = "environment { VOLUME_GROUP data }";
    assertThat(storage.sharedDisk(member("above", 15, "lvm", conf))).isNull();
    assertThat(storage.sharedDisk(member("below", 5, "lvm", conf))).endsWith("group data");
  }

  @Test
  void aDeviceIsLostWithItsProviderUnlessItsUserChangesToo() {
    GroupStorage.Member files =
        member("files", 20, "filesystem", "environment { FS_DEVICE /dev/drbd0 }");
    GroupStorage.Member otherFiles =
        member("files", 20, "filesystem", "environment { FS_DEVICE /dev/drbd2 }");
    GroupStorage.Member renamed = member("disk", 10, "drbd", "", "/dev/drbd0");

    assertThat(storage.lostIn(new GroupStorage(List.of(files))))
        .containsExactly(new GroupStorage.Loss("files", "/dev/drbd0", "mirror"));
    assertThat(storage.lostIn(new GroupStorage(List.of(renamed, files)))).isEmpty();
    assertThat(storage.lostIn(new GroupStorage(List.of(otherFiles)))).isEmpty();
  }

  @Test
  void aPatternTakesAPlainValueOrTheDefault() {
    ProvidedDevices devices =
        new ProvidedDevices(
            List.of("/dev/{type}/*", "/dev/mapper/{type:dm}-*"),
            TemplateCatalog.devices("filesystem").parameters());

    assertThat(devices.patterns(Map.of("FS_TYPE", "a-b")))
        .containsExactly("/dev/a-b/*", "/dev/mapper/a--b-*");
    assertThat(devices.patterns(Map.of())).containsExactly("/dev/auto/*", "/dev/mapper/auto-*");
    assertThat(devices.patterns(Map.of("FS_TYPE", "*"))).isEmpty();
    assertThat(TemplateCatalog.devices("of-a-later-release").patterns(Map.of())).isEmpty();
  }
}
