package dev.koi.sim;

import dev.koi.core.lease.Profile;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How many machines there are, and what they have.
 *
 * @param electors so many of them, the first ones
 * @param judged whether two masters are a mistake, whatever happens
 * @param leftover whether promote adds an address too
 * @param drift of the last machine's crystal, in parts per million
 * @param groups the named groups, null if there are none
 */
record Site(
    int machines,
    int electors,
    List<Shape.Service> services,
    boolean store,
    boolean guarded,
    boolean judged,
    boolean leftover,
    int drift,
    Shape.@Nullable Groups groups,
    Profile profile) {

  Site(
      int machines,
      int electors,
      List<Shape.Service> services,
      boolean store,
      boolean guarded,
      boolean judged,
      boolean leftover,
      int drift,
      Shape.@Nullable Groups groups) {
    this(machines, electors, services, store, guarded, judged, leftover, drift, groups, Profile.FAST);
  }

  Site(
      int machines,
      int electors,
      List<Shape.Service> services,
      boolean store,
      boolean guarded,
      boolean judged,
      boolean leftover,
      int drift) {
    this(machines, electors, services, store, guarded, judged, leftover, drift, null);
  }

  Site(int machines, List<Shape.Service> services, boolean store, boolean guarded) {
    this(machines, machines, services, store, guarded, true, false, 0);
  }
}
