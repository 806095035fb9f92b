package dev.koi.drivers.kit.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MountTableTest {
  private static final String APP = "30 20 8:1 /a\rb /my\\040data/app rw - ext4 /dev/sda1 rw\n";
  private static final Path FOLDER = Path.of("/my data/app");

  @Test
  void onlyTheFolderItselfIsAMountPoint() {
    MountTable table = new MountTable(APP);
    assertThat(table.isMountPoint(FOLDER)).isTrue();
    assertThat(table.isMountPoint(Path.of("/my data"))).isFalse();
    assertThat(table.isMountPoint(FOLDER.resolve("logs"))).isFalse();
  }

  @Test
  void aMountOnTheFolderAboveHidesItUnlessItIsItsParent() {
    String above = " 8:2 / /my\\040data rw - ext4 /dev/sda2 rw\n";
    assertThat(new MountTable(APP + "31 20" + above).isMountPoint(FOLDER)).isFalse();
    assertThat(new MountTable(APP + "20 1" + above).isMountPoint(FOLDER)).isTrue();
  }
}
