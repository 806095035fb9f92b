package dev.koi.node.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.node.journal.SmallFileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunReserveTest {

  @Test
  void aPromotionFindsRoomWhenOthersHaveFilledTheDisk(@TempDir Path folder) throws Exception {
    SmallFileSystem.run(RunReserveTest.class, folder);
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    RunReserve reserve = new RunReserve(folder);
    reserve.refill();
    byte[] content = new byte[20_000];
    for (int group = 0; group < 3; group++) {
      SmallFileSystem.fill(folder);
      reserve.refill();
      Path arm = folder.resolve("arm." + group);
      reserve.replace(arm, content);
      assertThat(arm).hasBinaryContent(content);
      Files.writeString(folder.resolve("vip." + group), "the record of an address");
    }
  }
}
