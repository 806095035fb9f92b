package dev.koi.config;

import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import dev.koi.core.name.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Checks the keys whose values name groups. */
final class GroupReferences {

  private final SortedSet<String> known = new TreeSet<>(List.of(GroupName.DEFAULT.text()));
  private final List<Mistake> mistakes = new ArrayList<>();

  private GroupReferences() {}

  static List<Mistake> mistakes(Walk walk) {
    GroupReferences check = new GroupReferences();
    walk.groups().keySet().forEach(group -> check.known.add(group.text()));
    walk.groups().forEach((name, section) -> check.apartFrom(name, section.values()));
    Written served = walk.values().written(ApiSettings.PATRONI_GROUP);
    if (served != null) {
      GroupName group = walk.values().get(ApiSettings.PATRONI_GROUP);
      check.requireKnown(served.valueAt(), served.fullName(), group);
    }
    return check.mistakes;
  }

  private void apartFrom(GroupName own, Values keys) {
    Written written = keys.written(GroupKeys.APART_FROM);
    if (written == null) {
      return;
    }
    String key = "group " + own + ": `apart_from`";
    for (GroupName other : keys.or(GroupKeys.APART_FROM, List.of())) {
      if (other.equals(own)) {
        mistakes.add(new Mistake(written.valueAt(), key + " names the group itself"));
      }
      requireKnown(written.valueAt(), key, other);
    }
  }

  private void requireKnown(Position at, String key, GroupName group) {
    if (!known.contains(group.text())) {
      String hint =
          Closest.to(group.text(), known.stream())
              .map(meant -> "; did you mean " + meant + "?")
              .orElse("; the groups are " + String.join(", ", known));
      mistakes.add(new Mistake(at, key + " names the unknown group " + group + hint));
    }
  }
}
