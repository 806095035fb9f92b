package dev.koi.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The faults that one round of {@link ProgressPlay} keeps: broken and flapping paths, lost nodes
 * and stalled disks. It also knows which nodes and paths they have spared.
 */
final class LastingFaults {

  private final Stage stage;
  private final List<SimNode> nodes;
  private final Set<Direction> disturbed = new TreeSet<>();
  private final Set<Integer> unfit = new TreeSet<>();
  private final List<String> struck = new ArrayList<>();
  private boolean broken;
  private boolean over;

  private record Direction(int from, int to) implements Comparable<Direction> {

    @Override
    public int compareTo(Direction other) {
      return from != other.from ? from - other.from : to - other.to;
    }
  }

  LastingFaults(Stage stage) {
    this.stage = stage;
    this.nodes = stage.nodes();
  }

  /** Up to four faults, all of which have begun within {@code within}. */
  void draw(long within, Chance chance) {
    int count = chance.once(0.45) ? 1 : chance.between(2, nodes.size() - 1);
    for (int i = 0; i < count; i++) {
      Chance own = chance.fork();
      stage.after(i == 0 ? 0 : own.anyMillis(1, within / Stage.MILLI), () -> strike(own));
    }
  }

  private void strike(Chance own) {
    SimNode one = pick(own);
    SimNode other = pick(own);
    while (other.equals(one)) {
      other = own.pick(nodes);
    }
    List<SimNode> side = List.of(one);
    List<SimNode> far = List.of(other);
    switch (own.between(0, 11)) {
      case 0, 1, 2 -> cut(side, far, own);
      case 3, 4 -> flap(side, far, own);
      case 5, 6, 7 -> flap(side, nodes, own);
      case 8 -> cut(side, nodes.stream().filter(_ -> own.once(0.7)).toList(), own);
      case 9 -> flap(own.once(0.5) ? nodes : List.of(one, other), nodes, own);
      case 10 -> disable(one, "is lost", one::crash);
      default -> disable(one, "has a stalled disk", () -> one.stallDisks(true));
    }
  }

  /** Most faults matter only at the master or the leader. */
  private SimNode pick(Chance own) {
    SimNode any = own.pick(nodes);
    SimNode central = own.once(0.6) ? stage.master() : stage.leader();
    return central != null && own.once(0.6) ? central : any;
  }

  private void disable(SimNode node, String what, Runnable fault) {
    begin(
        node.name() + " " + what,
        () -> {
          unfit.add(node.index());
          fault.run();
        });
  }

  private void cut(List<SimNode> side, List<SimNode> others, Chance own) {
    Set<Direction> paths = directions(side, others, own);
    begin(
        "cut: " + words(paths),
        () -> {
          broken |= !paths.isEmpty();
          disturbed.addAll(paths);
          set(paths, true);
        });
  }

  private void flap(List<SimNode> side, List<SimNode> others, Chance own) {
    Set<Direction> paths = directions(side, others, own);
    // Half of the outages are about as long as a master outlasts.
    long down = own.once(0.5) ? own.millis(300, 2_000) : own.anyMillis(20, 20_000);
    long up = own.anyMillis(50, 20_000);
    begin(
        "flapping, down for %s and up for %s: %s"
            .formatted(Timeline.show(down), Timeline.show(up), words(paths)),
        () -> {
          disturbed.addAll(paths);
          toggle(paths, true, down, up);
        });
  }

  private void toggle(Set<Direction> paths, boolean isCut, long length, long next) {
    if (!over) {
      set(paths, isCut);
      stage.after(length, () -> toggle(paths, !isCut, next, length));
    }
  }

  private void begin(String what, Runnable fault) {
    stage.strike(
        0,
        what,
        () -> {
          struck.add(what);
          fault.run();
        });
  }

  private void set(Set<Direction> paths, boolean isCut) {
    paths.forEach(path -> stage.network().cut(path.from, path.to, 0, isCut));
  }

  private static Set<Direction> directions(List<SimNode> side, List<SimNode> others, Chance own) {
    int ways = own.between(0, 3);
    Set<Direction> paths = new TreeSet<>();
    for (SimNode one : side) {
      for (SimNode other : others) {
        if (!one.equals(other) && ways != 0) {
          paths.add(new Direction(one.index(), other.index()));
        }
        if (!one.equals(other) && ways != 1) {
          paths.add(new Direction(other.index(), one.index()));
        }
      }
    }
    return paths;
  }

  private String words(Set<Direction> paths) {
    return String.join(
        " ",
        paths.stream().map(p -> nodes.get(p.from).name() + ">" + nodes.get(p.to).name()).toList());
  }

  void end() {
    over = true;
    nodes.forEach(node -> node.stallDisks(false));
  }

  /** Whether it runs, and its disk works. */
  boolean isFit(SimNode node) {
    return !unfit.contains(node.index());
  }

  /** Whether both are fit, and no fault is between them. */
  boolean isSteady(SimNode one, SimNode other) {
    return isFit(one)
        && isFit(other)
        && !disturbed.contains(new Direction(one.index(), other.index()))
        && !disturbed.contains(new Direction(other.index(), one.index()));
  }

  /** Whether a path is broken at every moment, so that the verdict is never OK. */
  boolean hasBrokenPath() {
    return broken;
  }

  /** Each majority of the voters whose members steadily hear each other. */
  List<List<SimNode>> majorities() {
    List<List<SimNode>> found = new ArrayList<>();
    for (int set = 0; set < 1 << nodes.size(); set++) {
      int bits = set;
      List<SimNode> members = nodes.stream().filter(n -> (bits >> n.index() & 1) == 1).toList();
      if (members.size() == nodes.size() / 2 + 1
          && members.stream().allMatch(member -> reachesAll(member, members))) {
        found.add(members);
      }
    }
    return found;
  }

  boolean reachesAll(SimNode node, List<SimNode> others) {
    return others.stream().allMatch(other -> isSteady(node, other));
  }

  @Override
  public String toString() {
    return struck.toString();
  }
}
