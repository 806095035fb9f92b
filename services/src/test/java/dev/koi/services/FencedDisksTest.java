package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FencedDisksTest {

  @TempDir Path folder;
  private FencedDisks fenced;

  /** sda is fenced, and has a partition. dm-0 lies on that and on sdb. */
  @BeforeEach
  void makeDevices() throws IOException {
    for (String path :
        List.of("sda/sda1/partition", "sdb", "dm-0/slaves/sda1", "dm-0/slaves/sdb")) {
      Files.createDirectories(folder.resolve("sys").resolve(path));
    }
    Files.createSymbolicLink(folder.resolve("sys/sda1"), Path.of("sda/sda1"));
    for (String name : List.of("sda", "sda1", "sdb", "dm-0")) {
      Files.createFile(folder.resolve(name));
    }
    Files.createSymbolicLink(folder.resolve("wwn-1"), Path.of("sda"));
    String volumes = "  " + device("sda1") + "\n  " + device("sdb") + "\n";
    fenced =
        new FencedDisks(
            List.of(device("wwn-1")),
            folder.resolve("sys"),
            _ -> new CommandOutput(0, volumes, ""));
  }

  @Test
  void aFencedDiskCoversItsOtherNamesAndItsPartitions() {
    assertThat(fenced.gap(device("sda"))).isNull();
    assertThat(fenced.gap(device("sda1"))).isNull();
  }

  @Test
  void eachDiskThatIsNotFencedIsNamed() {
    for (String shared : List.of(device("sdb"), device("dm-0"), "the volume group data")) {
      assertThat(fenced.gap(shared)).contains(shared + ", which is on /dev/sdb; add that");
    }
  }

  @Test
  void aDiskThatCannotBeFoundIsNotTakenForFenced() {
    assertThat(fenced.gap("UUID=none")).contains("not verified", "/dev/disk/by-uuid/none");
  }

  private String device(String name) {
    return folder.resolve(name).toString();
  }
}
