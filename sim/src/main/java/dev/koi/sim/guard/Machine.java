package dev.koi.sim.guard;

import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Scripts;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What guards need of the machine that they run on. */
public interface Machine {

  /** A program that did not exit by itself. */
  int KILLED = -1;

  /** A program that could not be executed. */
  int NOT_STARTED = -2;

  Moment now();

  /**
   * Kills all processes of some of a group's trees, which takes effect soon, and says whether there were any.
   */
  boolean empty(GroupName group, Predicate<Scripts.Place> trees);

  /** Freezes or thaws a tree. A frozen one also stops being so when {@link #empty} finds nobody in it. */
  void setFrozen(Scripts.Place tree, boolean frozen);

  /** Whether a promote of the group is at work. */
  boolean isPromoting(GroupName group);

  /**
   * Runs a program.
   *
   * @param place null: in no tree, so that only its own kill ends it
   * @param ended gets the exit code, {@link #KILLED} or {@link #NOT_STARTED}, unless the machine dies
   * @return kills it
   */
  Runnable run(Guards.Program program, Scripts.@Nullable Place place, IntConsumer ended);

  void send(Guards.Datagram datagram);

  /** For the reader of the trace. */
  void say(Supplier<String> what);
}
