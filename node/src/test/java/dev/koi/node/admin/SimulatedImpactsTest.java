package dev.koi.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.impact.Impact;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimulatedImpactsTest {

  private static Impact onA(String service, Impact.Kind kind, String text) {
    return new Impact(
        new NodeName("a"), new GroupName("web"), new ServiceName(service), kind, text);
  }

  @Test
  void whatIsUnknownAboutANodeIsSaidOnce() {
    List<Impact> impacts =
        List.of(
            onA("db", Impact.Kind.LOSES, "2 rows"),
            onA("mail", Impact.Kind.UNKNOWN, ""),
            onA("shop", Impact.Kind.UNKNOWN, ""));
    assertThat(SimulatedImpacts.sentences(impacts))
        .containsExactly(
            "db on a would lose 2 rows.",
            "koi does not know what data mail, shop on a would lose.");
  }
}
