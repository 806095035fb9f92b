package dev.koi.sim;

import dev.koi.config.Configuration;
import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.Stated;
import dev.koi.core.name.GroupName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The {@code group} sections of one version of koi.conf.
 *
 * @param sections the named groups
 * @param addressOwner the group whose promote adds {@link SimLeftover#ADDRESS}; nobody has the
 *     address if that group has no section
 */
record GroupLayout(SortedMap<GroupName, Section> sections, GroupName addressOwner) {

  static final List<GroupName> NAMES =
      List.of(new GroupName("g1"), new GroupName("g2"), new GroupName("g3"));

  private static final List<String> PROFILES =
      List.of("fast", "fast", "normal", "normal", "relaxed");

  GroupLayout {
    sections = Collections.unmodifiableSortedMap(new TreeMap<>(sections));
  }

  /**
   * The settings of a named group.
   *
   * @param runners empty: all
   * @param failbackSeconds 0: never
   */
  record Section(
      String profile,
      boolean crashOnly,
      List<String> runners,
      List<String> prefer,
      int failbackSeconds) {

    static Section draw(Shape shape, Chance chance) {
      List<String> runners =
          shape.machines().stream().filter(Shape.Machine::runner).map(Shape.Machine::name).toList();
      List<String> allowed = new ArrayList<>(runners);
      if (chance.once(0.3)) {
        allowed.remove(chance.pick(runners));
      }
      List<String> prefer = chance.once(0.4) ? List.of(chance.pick(allowed)) : List.of();
      // Killing processes does not end an effect that no process carries.
      boolean killable = shape.services().stream().allMatch(s -> s.carrier() != Shape.Carrier.NONE);
      return new Section(
          chance.pick(PROFILES),
          killable && chance.once(0.4),
          allowed.equals(runners) ? List.of() : List.copyOf(allowed),
          prefer,
          !prefer.isEmpty() && chance.once(0.5) ? chance.between(1, 5) : 0);
    }

    private String text() {
      return "  profile "
          + profile
          + (crashOnly ? "\n  class crash-only" : "")
          + (runners.isEmpty() ? "" : "\n  runners \"" + String.join(", ", runners) + "\"")
          + (prefer.isEmpty() ? "" : "\n  prefer \"" + String.join(", ", prefer) + "\"")
          + (failbackSeconds == 0 ? "" : "\n  failback \"after " + failbackSeconds + "s\"")
          + "\n";
    }
  }

  /** A layout as the product's own loader reads it. Only what it says about groups is of use. */
  record Parsed(Configuration configuration, Stated stated) {}

  static GroupLayout draw(Shape shape, Chance chance) {
    SortedMap<GroupName, Section> sections = new TreeMap<>();
    for (GroupName name : NAMES.subList(0, chance.between(2, NAMES.size()))) {
      sections.put(name, Section.draw(shape, chance));
    }
    GroupLayout layout = new GroupLayout(sections, GroupName.DEFAULT);
    return layout.withAddressIn(chance.pick(layout.groups()));
  }

  /** {@code default} and the named groups. */
  List<GroupName> groups() {
    List<GroupName> groups = new ArrayList<>(List.of(GroupName.DEFAULT));
    groups.addAll(sections.keySet());
    return groups;
  }

  boolean allows(GroupName group, SimNode node) {
    Section section = sections.get(group);
    return node.isRunner()
        && (section == null || section.runners.isEmpty() || section.runners.contains(node.name()));
  }

  boolean failsBack(GroupName group) {
    Section section = sections.get(group);
    return section != null && section.failbackSeconds > 0;
  }

  GroupLayout with(GroupName group, Section section) {
    SortedMap<GroupName, Section> next = new TreeMap<>(sections);
    next.put(group, section);
    return new GroupLayout(next, addressOwner);
  }

  GroupLayout without(GroupName group) {
    SortedMap<GroupName, Section> next = new TreeMap<>(sections);
    next.remove(group);
    return new GroupLayout(next, addressOwner);
  }

  GroupLayout withAddressIn(GroupName group) {
    return new GroupLayout(sections, group);
  }

  Parsed parse() {
    StringBuilder text = new StringBuilder("cluster {\n  password \"simulated cluster\"\n}\n");
    for (GroupName group : groups()) {
      Section section = sections.get(group);
      text.append("group ")
          .append(group)
          .append(" {\n")
          .append(section == null ? "" : section.text());
      if (group.equals(addressOwner)) {
        text.append("  leftovers \"").append(SimLeftover.ADDRESS.name()).append("\"\n");
      }
      text.append("}\n");
    }
    Loaded loaded = Loader.parse("koi.conf", text.toString());
    Configuration configuration = loaded.configuration();
    Stated stated = loaded.stated();
    if (configuration == null || stated == null) {
      throw new IllegalStateException("the loader refuses\n" + text + loaded.problems());
    }
    return new Parsed(configuration, stated);
  }
}
