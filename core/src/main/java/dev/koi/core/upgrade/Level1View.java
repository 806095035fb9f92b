package dev.koi.core.upgrade;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;

/**
 * What a level 1 program reads of another node's agreed state: it skips the fields that it does not
 * know. A daemon that stands in for one must not learn more.
 */
public final class Level1View {

  private Level1View() {}

  /** The state as a node that supports this level sees it. */
  public static Agreed of(Agreed agreed, int supportedLevel) {
    return supportedLevel > FeatureLevel.INITIAL
        ? agreed
        : new Agreed(
            agreed.revision(),
            agreed.maintenance(),
            agreed.groups(),
            agreed.wishes(),
            agreed.fenceTargets());
  }
}
