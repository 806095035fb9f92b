package dev.koi.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivilegesTest {

  @TempDir Path root;

  @BeforeEach
  void rootOfAMachine() throws IOException {
    Files.createDirectories(root.resolve("proc/self"));
    Files.createDirectories(root.resolve("sys/fs/cgroup/koi.service"));
    write("status", "Name:\tjava\nCapEff:\t000001ffffffffff");
    write("uid_map", "         0          0 4294967295");
    write("oom_score_adj", "0");
    write("limits", "Max locked memory  65536  65536  bytes\nMax realtime priority  0  0");
    write("cgroup", "0::/koi.service");
    write("mountinfo", "35 24 0:30 / /sys/fs/cgroup rw shared:9 - cgroup2 cgroup2 rw");
  }

  @Test
  void rootLacksNothing() {
    assertThat(new Privileges(root).missing()).isEmpty();
  }

  @Test
  void oneMissingCapabilityIsNamed() throws IOException {
    write("status", "CapEff:\t000001fffeffffff");
    assertThat(new Privileges(root).missing())
        .singleElement()
        .asString()
        .contains("OOM", "CAP_SYS_RESOURCE");
  }

  @Test
  void capabilitiesOfAUserNamespaceDoNotCount() throws IOException {
    write("uid_map", "         0       1000          1");
    write("mountinfo", "");
    assertThat(new Privileges(root).missing()).hasSize(4);
  }

  @Test
  void limitsReplaceCapabilities() throws IOException {
    write("status", "CapEff:\t0000000000000000");
    write("oom_score_adj", "-1000");
    write(
        "limits", "Max locked memory  unlimited  unlimited  bytes\nMax realtime priority  10  10");
    assertThat(new Privileges(root).missing()).isEmpty();
  }

  private void write(String file, String text) throws IOException {
    Files.writeString(root.resolve("proc/self").resolve(file), text + "\n");
  }
}
