package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.node.port.Scripts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A script that was begun, and the session of processes that it leads. */
final class SimProcess {

  private final Order order;
  private final Habits.Behaviour behaviour;
  private boolean runs = true;
  private boolean hasChildren;
  private boolean isDoomed;

  /** Who may survey and kill its session, and by which id; a successor takes that over. */
  private Parent owner;

  private long launch;

  SimProcess(Order order, Habits.Behaviour behaviour) {
    this.order = order;
    this.owner = order.parent;
    this.launch = order.launch;
    this.behaviour = behaviour;
    // What start and promote bring up stays behind as a child, however the script itself ends.
    hasChildren = order.action == Action.START || order.action == Action.PROMOTE;
  }

  /** Who had it begun. */
  interface Parent {

    void ended(long launch, Ending.Report report);
  }

  /**
   * What was asked for.
   *
   * @param place in which process tree it runs, null: in none
   */
  record Order(
      Parent parent,
      long launch,
      SimService service,
      Action action,
      GroupName group,
      long epoch,
      Scripts.@Nullable Place place,
      Map<String, String> variables) {

    Oracle.Master master(String node) {
      return new Oracle.Master(node, service.spec().name().text(), epoch);
    }
  }

  Order order() {
    return order;
  }

  boolean isOwnedBy(Parent parent) {
    return owner.equals(parent);
  }

  /** As its owner knows it. */
  long launch() {
    return launch;
  }

  void adopt(Parent successor, long id) {
    owner = successor;
    launch = id;
  }

  SimService service() {
    return order.service;
  }

  Action action() {
    return order.action;
  }

  Habits.Behaviour behaviour() {
    return behaviour;
  }

  /** Whether the script itself still runs. */
  boolean runs() {
    return runs;
  }

  /** Whether any process of its session lives. */
  boolean lives() {
    return runs || hasChildren;
  }

  /** Whether anyone would find a process of its session. */
  boolean isSessionAlive() {
    return runs || (hasChildren && !behaviour.escapes());
  }

  void scriptEnds() {
    runs = false;
  }

  /** Killed, and not yet dead. */
  boolean isDoomed() {
    return isDoomed;
  }

  void doom() {
    isDoomed = true;
  }

  /** The whole session is killed: who has left it lives on. */
  void sessionEnds() {
    runs = false;
    hasChildren &= behaviour.escapes();
  }

  void childrenEnd() {
    hasChildren = false;
  }

  /** Tells who had it begun how the script ended. */
  void report(Ending ending) {
    boolean good = ending instanceof Ending.Exited(int code) && code == 0;
    report(new Ending.Report(ending, good ? List.of() : List.of("simulated")));
  }

  void report(Ending.Report report) {
    order.parent.ended(order.launch, report);
  }
}
