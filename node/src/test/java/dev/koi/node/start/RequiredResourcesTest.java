package dev.koi.node.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequiredResourcesTest {
  @Test
  void aFencedPairNeedsItsAgents() {
    String text =
        """
        node { name a }
        cluster {
          tiebreak fence
          password long-enough-password
          electors "a, b"
        }
        fence {
          node a { agent /opt/own }
          node b { agent /opt/peer }
        }
        """;
    Configuration configuration = Loader.parse("koi.conf", text).configuration();
    assertThat(RequiredResources.of(configuration, Path.of("socket"), null, List.of()))
        .anyMatch(each -> each.path().equals(Path.of("/opt/peer")) && each.endangersFailover());
  }
}
