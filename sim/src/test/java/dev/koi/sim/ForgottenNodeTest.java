package dev.koi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.heard.Heard;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that was cut off for so long that the others have forgotten it. */
class ForgottenNodeTest {

  /** What it had reported is forgotten too, and nothing has changed there since. */
  @Test
  @Tag("slow")
  void itMayBeMasterAgainOnceItIsHeard() {
    Distance far = Distance.withoutStatus(7);
    SimNode master = far.master();
    SimNode other = far.nodes.get((master.index() + 1) % far.nodes.size());
    far.cut(other, true);
    far.pass(Heard.FORGOTTEN_AFTER.plus(Duration.ofMinutes(1)));
    far.cut(other, false);
    far.pass(Duration.ofSeconds(3));
    far.ask(Request.about(Command.PROMOTE, other.name()), far.addresses());
    far.pass(Duration.ofSeconds(3));
    assertThat(far.master()).isSameAs(other);
  }
}
