package dev.koi.sim;

import dev.koi.node.port.Scripts.Place;
import dev.koi.node.port.Scripts.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The frozen process trees of a machine, and what their processes will do after a thaw. */
final class FrozenTrees {

  private final List<Place> trees = new ArrayList<>();
  private final List<Runnable> deferred = new ArrayList<>();

  /** Only promotions have a tree for each epoch. */
  static boolean isSameTree(Place one, Place other) {
    return one.group().equals(other.group())
        && one.tree() == other.tree()
        && (one.tree() != Tree.PROMOTED || one.number().equals(other.number()));
  }

  boolean isEmpty() {
    return trees.isEmpty();
  }

  /** Returns whether that has changed anything. */
  boolean set(Place tree, boolean frozen) {
    boolean was = trees.removeIf(each -> isSameTree(each, tree));
    if (frozen) {
      trees.add(tree);
    }
    return was != frozen;
  }

  /** Forgets trees in which no process is left. */
  void remove(Predicate<Place> which) {
    trees.removeIf(which);
  }

  boolean contains(SimProcess process) {
    Place place = process.order().place();
    return place != null && trees.stream().anyMatch(tree -> isSameTree(tree, place));
  }

  /** Keeps the next step of a process for later if it is frozen, and returns whether it is. */
  boolean defers(SimProcess process, Runnable step) {
    boolean frozen = contains(process);
    if (frozen) {
      deferred.add(step);
    }
    return frozen;
  }

  /** The steps to try again. */
  List<Runnable> takeDeferred() {
    List<Runnable> steps = List.copyOf(deferred);
    deferred.clear();
    return steps;
  }
}
