package dev.koi.node.runner;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.ServerProcess;
import dev.koi.core.runner.Session;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * The launcher as one worker uses it. A worker counts its launches and tickets from 1; its serial
 * number in the high bits makes them unique on the node, and routes the answers back. Bit 40 marks
 * fence agents.
 */
record WorkerScripts(Scripts launcher, GroupName group, long serial) implements Scripts {

  private static final int LOCAL_BITS = 40;
  private static final long FOREIGN = 1L << LOCAL_BITS;

  /** Whether a worker began this launch. */
  static boolean isOfWorker(long id) {
    return (id & FOREIGN) == 0;
  }

  /** The serial number of the worker that an id or ticket belongs to. */
  static long serialOf(long id) {
    return id >>> (LOCAL_BITS + 1);
  }

  /** The id or ticket as its worker knows it. */
  static long local(long id) {
    return id & (FOREIGN - 1);
  }

  private long global(long id) {
    return global(serial, id);
  }

  /** The id that the launcher knows. */
  static long global(long serial, long id) {
    return Math.multiplyExact(serial, FOREIGN << 1) + id;
  }

  private Set<Long> global(Set<Long> ids) {
    Set<Long> all = new TreeSet<>();
    ids.forEach(id -> all.add(global(id)));
    return all;
  }

  @Override
  public void launch(Launch l) {
    boolean prefixed = GroupAssignments.isNamed(group) && !l.label().equals(UNLOGGED);
    String label = prefixed ? group + ": " + l.label() : l.label();
    launcher.launch(
        new Launch(
            global(l.id()),
            l.command(),
            l.folder(),
            l.environment(),
            label,
            l.place(),
            l.reserved()));
  }

  @Override
  public void adopt(long id, Session session) {
    launcher.adopt(global(id), session);
  }

  @Override
  public void changed(String folder) {
    launcher.changed(folder);
  }

  @Override
  public ServerProcess.State lookAt(long pid, Duration age) {
    return launcher.lookAt(pid, age);
  }

  @Override
  public void terminate(long id) {
    launcher.terminate(global(id));
  }

  @Override
  public void kill(Set<Long> ids) {
    launcher.kill(global(ids));
  }

  @Override
  public void survey(Set<Long> ids, long ticket) {
    launcher.survey(global(ids), global(ticket));
  }

  @Override
  public void left(GroupName of, Epoch epoch, boolean kill, long ticket) {
    launcher.left(of, epoch, kill, global(ticket));
  }
}
