package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.config.Stated;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.node.port.Event;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The last node of a pair is not led into a restart, after which it would wait (SAFETY P6). */
class PairRestartTest {
  @Test
  void neitherAHandoverNorAReloadCostsTheLead() {
    PairCluster pair = new PairCluster(Tiebreak.FENCE);
    SimNode master = pair.master();
    Request handover = Request.of(Command.HANDOVER);
    assertThat(pair.ask(master, handover).message()).contains("restart the daemon instead");
    pair.agent.works = false;
    pair.standby().crash();
    pair.pass(2);
    String advice = pair.ask(master, handover).message();

    Configuration forced =
        Loader.parse(
                "koi.conf", "node { force_restart true } cluster { password long-enough-password }")
            .configuration();
    master.tell(
        new Event.Reread(
            1,
            new Reread.Fresh(
                forced, Stated.NOTHING, new NodeName(master.name()), Distance.KEYS, List.of())));
    pair.pass(8);
    assertThat(pair.master()).as(advice).isSameAs(master);
    assertThat(pair.world.said).anyMatch(line -> line.contains("needs a restart of the services"));
    assertThat(advice).contains("do not restart this node").doesNotContain("instead");
  }
}
