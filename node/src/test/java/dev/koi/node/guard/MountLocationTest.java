package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MountLocationTest {
  private static final String ROOT = "30 1 8:1 / / rw - ext4 /dev/sda1 rw";
  private static final String RUN = "25 30 0:22 / /run rw - tmpfs tmpfs rw";

  @Test
  void aContainerHasAnotherFolderOfTheSameName() {
    assertThat(in(ROOT, RUN, "80 25 0:51 / /run rw - tmpfs tmpfs rw")).isNotEqualTo(in(RUN, ROOT));
    assertThat(in(ROOT, RUN, "80 25 0:22 /b /run/my\\040koi rw - tmpfs tmpfs rw"))
        .isNotEqualTo(in(RUN, ROOT));
  }

  @Test
  void aUnitWithItsOwnMountsHasTheSameFolder() {
    assertThat(in(ROOT, "80 30 0:22 /my\\040koi /run/my\\040koi rw - tmpfs tmpfs rw"))
        .isEqualTo(in(RUN, ROOT));
  }

  private static MountLocation in(String... table) {
    return MountLocation.of(List.of(table), Path.of("/run/my koi"));
  }
}
