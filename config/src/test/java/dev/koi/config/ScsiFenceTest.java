package dev.koi.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScsiFenceTest {

  private static final NodeName A = new NodeName("a");
  private static final NodeName B = new NodeName("b");
  private static final String DEVICES = "devices \"/dev/one, /dev/two\"";

  private static String text(String defaults, String a, String b) {
    return """
    node { name a runner true }
    cluster { password "long enough to be good" transport 10.0.0.1 }
    fence {
      defaults {
        agent fence_scsi
        %s
      }
      node a { %s }
      node b { %s }
    }
    """
        .formatted(defaults, a, b);
  }

  private static Configuration.Fence fence(Loaded loaded) {
    return requireNonNull(requireNonNull(loaded.configuration()).fence());
  }

  @Test
  void eachNodeGetsAKeyThatNeverChanges() {
    Loaded loaded = Loader.parse("c", text(DEVICES, "", ""));
    assertThat(loaded.problems()).isEmpty();
    assertThat(requireNonNull(fence(loaded).disk(A)).registration())
        .isEqualTo("devices=/dev/one,/dev/two\nkey=a85fae2ee6e13729\naction=on\n");
    assertThat(requireNonNull(fence(loaded).disk(B)).key()).isEqualTo("edf216908f4ac834");
  }

  @Test
  void aKeyIsWrittenAsTheDeviceListsIt() {
    Loaded loaded = Loader.parse("c", text(DEVICES, "key 0x00AB", ""));
    assertThat(requireNonNull(fence(loaded).disk(A)).registration()).contains("\nkey=ab\n");
  }

  @Test
  void onlyANodeWithAKeyFencesAndOnlyAtLevelThree() {
    Configuration.Fence fence = fence(Loader.parse("c", text(DEVICES, "", "")));
    assertThat(fence.covers(A, B, 3)).isTrue();
    assertThat(fence.covers(A, B, 2)).isFalse();
    assertThat(fence.covers(A, new NodeName("witness"), 3)).isFalse();
    assertThat(fence.switchesOff(A)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "verbose 1 | '' | '' | needs the paths of the shared disks",
        "devices sdb | '' | '' | needs the paths of the shared disks",
        "devices /dev/one | key 00 | '' | of a needs a key of at most 16",
        "devices /dev/one | '' | key 12345678901234567 | of b needs a key of at most 16",
        "devices /dev/one | key a1 | key 0xA1 | the same key for a and b",
        "devices /dev/one | '' | devices /dev/two | other devices for b",
        "devices /dev/one | action reboot | '' | cannot reboot",
        "devices /dev/one | sg_persist_path sg | '' | absolute path in sg_persist_path",
      })
  void withAMistakeTheNodeStartsAndNobodyIsFenced(String defaults, String a, String b, String why) {
    Loaded loaded = Loader.parse("c", text(defaults, a, b));
    assertThat(loaded.problems()).hasSize(2).allMatch(p -> p.text().contains(why));
    assertThat(fence(loaded).disk(A)).isNull();
    assertThat(fence(loaded).covers(B)).isFalse();
  }

  @Test
  void aNodeWithAnotherAgentIsWarnedOf() {
    assertThat(Loader.parse("c", text(DEVICES, "", "agent fence_dummy")).problems())
        .singleElement()
        .asString()
        .contains("fence.node.b: other nodes have fence_scsi");
  }

  @Test
  void whatTheMachineLacksIsNamedAndRefusesAReload(@TempDir Path folder) throws IOException {
    String defaults =
        "devices /dev/nowhere,/dev/sdq,/dev/null\nsg_persist_path /nowhere/sg_persist";
    String text = text(defaults, "", "");
    Path file =
        Files.writeString(folder.resolve("koi.conf"), text.substring(0, text.indexOf("fence {")));
    Review before = requireNonNull(Loader.load(List.of(file)).stated()).review();
    Loaded loaded = Loader.load(List.of(Files.writeString(file, text)));
    assertThat(loaded.problems().toString())
        .contains("/dev/sdq may be another disk after a reboot");
    assertThat(before.objectionsTo(requireNonNull(loaded.stated()).review()).toString())
        .contains("/nowhere/sg_persist is missing; install sg3-utils")
        .contains("/dev/nowhere does not exist")
        .contains("/dev/null is no SCSI disk");
  }
}
