package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.wire.api.Bundle;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of one revision. Its bundle only stands for it: the daemons store and send the
 * pieces, and never read them.
 *
 * @param layout the groups' settings; null in a world without named groups
 */
record SimDefinition(
    Bundle bundle, SortedMap<GroupName, Files> groups, @Nullable GroupLayout layout) {

  /** The service that revisions add and remove. They change the first service of the shape. */
  static final String OPTIONAL = "extra";

  /** Where a bad revision fails, on every node. */
  enum Flaw {
    NONE,
    CHECK,
    WRITE,
    START,
    RELOAD,
    PROMOTE,
  }

  /**
   * The services of one group.
   *
   * @param scripts a version; another one takes a restart
   * @param data a version; another one takes a reload
   */
  record Files(int scripts, int data, boolean hasOptional, Flaw flaw) {

    static final Files INITIAL = new Files(0, 0, false, Flaw.NONE);

    boolean fails(@Nullable String action) {
      return flaw.name().toLowerCase(Locale.ROOT).equals(action);
    }

    /** What the folder holds, of all services of the shape. */
    List<ServiceSpec> select(List<ServiceSpec> all) {
      List<ServiceSpec> present = new ArrayList<>(all);
      present.removeIf(spec -> !hasOptional && spec.name().text().equals(OPTIONAL));
      if (!present.isEmpty()) {
        Map<Action, Script> edited = new EnumMap<>(Action.class);
        present
            .getFirst()
            .scripts()
            .forEach((action, was) ->
                edited.put(
                    action,
                    new Script(was.path(), 1, was.inode() + scripts, "%02x".formatted(scripts))));
        present.set(0, present.getFirst().withScripts(edited));
      }
      return present;
    }
  }

  SimDefinition {
    groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
  }

  /** What the nodes have before the first revision. */
  static SimDefinition initial(Shape shape) {
    GroupLayout layout = shape.groups() == null ? null : shape.groups().layout();
    SortedMap<GroupName, Files> groups = new TreeMap<>();
    for (GroupName group : layout == null ? List.of(GroupName.DEFAULT) : layout.groups()) {
      groups.put(group, Files.INITIAL);
    }
    return new SimDefinition(Bundle.EMPTY, groups, layout);
  }

  Files files(GroupName group) {
    return groups.getOrDefault(group, Files.INITIAL);
  }

  boolean isBad() {
    return groups.values().stream().anyMatch(files -> files.flaw() != Flaw.NONE);
  }

  @Override
  public String toString() {
    return groups + (layout == null ? "" : " " + layout.sections());
  }
}
