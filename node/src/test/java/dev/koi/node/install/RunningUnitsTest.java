package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.ServiceName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningUnitsTest {

  @Test
  void aUnitMayBelongToAUsersScriptOrToTheServiceWhoseLeftoverItIs(@TempDir Path folder)
      throws IOException {
    assertThat(mayStart(folder, "", true)).isTrue();
    assertThat(mayStart(folder, "", false)).isFalse();
    assertThat(mayStart(folder, "leftover crm.service", false)).isTrue();
    assertThat(mayStart(folder, "type systemd\nunit mail.service", true)).isFalse();
  }

  private static boolean mayStart(Path folder, String settings, boolean involved)
      throws IOException {
    Files.writeString(folder.resolve("service.conf"), settings + "\n");
    var service = new InstalledService(new ServiceName("old"), null, folder, null);
    return RunningUnits.mayStart(service, involved, List.of("crm.service"));
  }
}
