package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.core.message.Claim;
import dev.koi.node.base.Settings;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes a and b share a disk. The witness c has neither the disk nor a section fence. */
class DiskFenceWitnessTest {

  private final SimScsiDisk disk = new SimScsiDisk("a", "b");
  private final Distance far =
      DiskFenceTest.start(disk, settings -> configured(disk.configured(settings)));

  @ParameterizedTest
  @ValueSource(strings = {"master", "standby", "witness"})
  void theStandbyFencesALostMasterWhoeverLed(String who) {
    SimNode master = far.master();
    SimNode standby = far.nodes.get(1 - master.index());
    passLead(who.equals("standby") ? standby : master);
    if (who.equals("witness")) {
      far.cut(master, standby, true); // otherwise it would pass the lead on at once
      far.pass(Duration.ofSeconds(2));
      passLead(far.nodes.get(2));
    }
    assertThat(far.master()).isSameAs(master);

    master.crash();
    far.pass(Duration.ofSeconds(5));

    assertThat(far.master()).isSameAs(standby);
    assertThat(disk.calls)
        .filteredOn(call -> call.endsWith("fence") || call.startsWith("c"))
        .containsExactly(standby.name() + " fence");
  }

  @Test
  void aRebootedMasterFencesItsEarlierBootWhileTheStandbyIsOff() {
    SimNode master = far.master();
    far.nodes.get(1 - master.index()).crash();
    master.crash();
    far.pass(Duration.ofSeconds(2));
    master.powerOn();
    master.startDaemon();
    far.pass(Duration.ofSeconds(20));

    assertThat(disk.calls).contains(master.name() + " fence");
    assertThat(far.master()).isSameAs(master).matches(disk::mayWrite);
  }

  @Test
  void aWitnessThatKeepsTheLeadIsToldHowToPassItOn() {
    SimScsiDisk shared = new SimScsiDisk("a", "b");
    Distance other = DiskFenceTest.start(shared, s -> withPriorityZero(shared.configured(s)));
    other.master();
    Members.answer(other, Request.about(Command.MEMBER_TRANSFER, "c"), other.addresses());
    other.pass(Duration.ofSeconds(1));

    assertThat(Distance.line(other.ask(Request.of(Command.STATUS), other.addresses())))
        .contains("c has no section with fence_scsi", "priority -1000");
  }

  private void passLead(SimNode to) {
    Members.answer(far, Request.about(Command.MEMBER_TRANSFER, to.name()), far.addresses());
    far.pass(Duration.ofSeconds(1));
    assertThat(requireNonNull(to.inspect()).claim()).isInstanceOf(Claim.Leading.class);
  }

  /** The witness has the section too, as from a cluster definition. */
  private static Settings withPriorityZero(Settings s) {
    Configuration c = s.configuration();
    Configuration.Node node = DistantWitnessTest.inRole(c.node(), s.name().text().equals("c"), 0);
    return s.with(new Configuration(node, c.cluster(), c.service(), c.time(), c.fence()), s.keys());
  }

  private static Settings configured(Settings s) {
    Configuration c = s.configuration();
    return s.name().text().equals("c")
        ? s.with(
            new Configuration(
                DistantWitnessTest.inRole(c.node(), true),
                c.cluster(),
                c.service(),
                c.time(),
                null),
            s.keys())
        : s;
  }
}
