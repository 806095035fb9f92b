package dev.koi.sim;

import dev.koi.core.agreed.Holder;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Claim;
import dev.koi.core.name.GroupName;
import dev.koi.node.daemon.Inspection;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What short plays are made of: who is master, who leads, who hears whom, what is asked, what strikes. */
final class Stage {

  static final long MILLI = 1_000_000;

  /** What keeps nobody from hearing anybody. */
  static final int WHOLE = 0;

  private final Scene scene;
  private final List<SimNode> nodes;
  private final SimNetwork network;
  private final Faults faults;
  private long connections;

  /** A bit for each direction between two machines that is cut. */
  private int cuts = WHOLE;

  Stage(Scene scene, List<SimNode> nodes, SimNetwork network, Faults faults) {
    this.scene = scene;
    this.nodes = nodes;
    this.network = network;
    this.faults = faults;
  }

  List<SimNode> nodes() {
    return nodes;
  }

  SimNetwork network() {
    return network;
  }

  void after(long nanos, Runnable what) {
    scene.timeline().after(nanos, what);
  }

  void strike(long after, String what, Runnable fault) {
    after(
        after,
        () -> {
          if (faults.strike("", () -> what)) {
            scene.tally().staged++;
            fault.run();
          }
        });
  }

  void order(SimNode asked, Command command, String target) {
    ask(asked, Request.about(command, target));
  }

  void ask(SimNode asked, Request request) {
    asked.tell(new Event.Asked(++connections, request));
  }

  void start(SimNode node) {
    node.powerOn();
    node.startDaemon();
  }

  /** Everybody is there, and hears everybody. */
  void heal() {
    cuts = WHOLE;
    network.heal();
    nodes.forEach(SimNode::resume);
    nodes.forEach(this::start);
  }

  /** That of the epoch which it holds, as far as it knows; the files may say something else. */
  static @Nullable Timing lease(SimNode master) {
    Inspection inspection = master.inspect();
    Holder holder = inspection == null ? null : inspection.agreed().group(GroupName.DEFAULT).holder();
    return holder == null ? null : holder.timing();
  }

  @Nullable SimNode master() {
    return first(node -> node.scripts().isMaster());
  }

  @Nullable SimNode master(GroupName group) {
    return first(node -> node.scripts().isMaster(group));
  }

  boolean isPromotedAnywhere(GroupName group) {
    return first(node -> node.scripts().isPromoted(group)) != null;
  }

  @Nullable SimNode leader() {
    return first(
        node -> {
          Inspection inspection = node.inspect();
          return inspection != null
              && inspection.claim() instanceof Claim.Leading leading
              && leading.quorate();
        });
  }

  private @Nullable SimNode first(Predicate<SimNode> which) {
    for (SimNode node : nodes) {
      if (which.test(node)) {
        return node;
      }
    }
    return null;
  }

  int outOf(int node) {
    int next = WHOLE;
    for (int other = 0; other < nodes.size(); other++) {
      next |= other == node ? 0 : bit(node, other);
    }
    return next;
  }

  int around(int node) {
    int next = WHOLE;
    for (int other = 0; other < nodes.size(); other++) {
      next |= other == node ? 0 : bit(node, other) | bit(other, node);
    }
    return next;
  }

  int bit(int from, int to) {
    return 1 << (from * nodes.size() + to);
  }

  /** From now on exactly these directions are cut. */
  void cut(int next) {
    for (int from = 0; from < nodes.size(); from++) {
      for (int to = 0; to < nodes.size(); to++) {
        int bit = bit(from, to);
        if (((cuts ^ next) & bit) != 0) {
          network.cut(from, to, 0, (next & bit) != 0);
        }
      }
    }
    cuts = next;
  }
}
