package dev.koi.core.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.guard.Leftover;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GatewayServicesTest {

  @Test
  void addressesAndUnitsAreAllowed() {
    assertThat(refusal(new ServiceType.Scripts(), "10.0.0.9", "web.service")).isNull();
  }

  @Test
  void aMountIsRefusedByName() {
    assertThat(refusal(new ServiceType.Scripts(), "10.0.0.9", "/srv/data"))
        .contains("does not allow the mount /srv/data");
  }

  @Test
  void theMountOfAnAgentIsRefusedWithoutANamedLeftover() {
    var agent = new ServiceType.Ocf("heartbeat", "Filesystem", Map.of("directory", "/srv/data"));
    assertThat(refusal(agent)).contains("does not allow the mount /srv/data");
  }

  private static @Nullable String refusal(ServiceType type, String... leftovers) {
    List<Leftover> named = Stream.of(leftovers).map(Leftover::named).toList();
    return GatewayServices.refusal(
        new ServiceOptions(type, null, Map.of(), null, Map.of(), null, 1, 1, null, named));
  }
}
