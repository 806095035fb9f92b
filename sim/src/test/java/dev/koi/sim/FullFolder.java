package dev.koi.sim;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Event;
import dev.koi.node.port.GuardWord;
import dev.koi.node.port.Guards;
import java.time.Duration;
import java.util.List;

/**
 * Guards that cannot read what is handed over, for there is no room where it would be written.
 *
 * @param says whether they say so
 */
record FullFolder(Guards real, SimNode node, boolean says) implements Guards {

  @Override
  public void arm(Handover what) {
    for (int guard = 0; says && guard < 2; guard++) {
      node.tell(
          new Event.Guarded(
              new GuardWord.Refused(guard, what.group(), what.epoch(), "No space left on device")));
    }
  }

  @Override
  public List<Earlier> earlier() {
    return real.earlier();
  }

  @Override
  public void buried(GroupName group) {
    real.buried(group);
  }

  @Override
  public void renewed(GroupName group, Epoch epoch, Moment answered) {
    real.renewed(group, epoch, answered);
  }

  @Override
  public void disarm(GroupName group, Epoch epoch) {
    real.disarm(group, epoch);
  }

  @Override
  public void cut(GroupName group, Epoch epoch) {
    real.cut(group, epoch);
  }

  @Override
  public void recover(GroupName group, Epoch epoch) {
    real.recover(group, epoch);
  }

  @Override
  public void words(List<Datagram> daemonGone, Duration electorWait) {
    real.words(daemonGone, electorWait);
  }

  @Override
  public Watch watch(Moment now) {
    return real.watch(now);
  }

  @Override
  public void awaitSuccessor() {
    real.awaitSuccessor();
  }

  @Override
  public void end() {
    real.end();
  }
}
