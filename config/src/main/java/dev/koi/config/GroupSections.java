package dev.koi.config;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.GroupName;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the {@code group} sections into {@link GroupConfig}s. */
final class GroupSections {

  private final Values values;
  private final Problems problems;

  GroupSections(Values values, Problems problems) {
    this.values = values;
    this.problems = problems;
  }

  /** The groups that this version can run, in the order of the files. It warns of the others. */
  Map<GroupName, GroupConfig> read(Map<GroupName, Walk.Group> sections) {
    Map<GroupName, GroupConfig> groups = new LinkedHashMap<>();
    sections.forEach((name, section) -> {
      Values keys = section.values();
      boolean runs = name.equals(GroupName.DEFAULT) ? isDeclared(keys) : isSupported(name, keys);
      if (runs) {
        groups.put(name, config(name, keys));
      }
    });
    return groups;
  }

  /** Where the services or the control script of a group are. */
  static String folder(GroupName name, Values keys, Values values) {
    if (name.equals(GroupName.DEFAULT)) {
      return keys.or(GroupKeys.FOLDER, values.get(ServiceSettings.FOLDER));
    }
    return keys.or(
        GroupKeys.FOLDER,
        isPackage(name, keys)
            ? values.get(GroupKeys.PACKAGE_FOLDER)
            : GroupKeys.GROUPS_FOLDER + "/" + name);
  }

  private static boolean isPackage(GroupName name, Values keys) {
    return !name.equals(GroupName.DEFAULT) && keys.get(GroupKeys.TYPE).equals(GroupKeys.PACKAGE);
  }

  /** {@code default} runs in any case; it is declared only if it has settings to replicate. */
  private boolean isDeclared(Values keys) {
    Written type = keys.written(GroupKeys.TYPE);
    if (type != null && !keys.get(GroupKeys.TYPE).equals(GroupKeys.SCRIPT)) {
      problems.warning(
          type.keyAt(),
          "group.type of group default is ignored: it is always a folder of services");
    }
    Written role = keys.written(GroupKeys.ROLE);
    if (role != null) {
      problems.warning(
          role.keyAt(),
          "group.role of group default: accepted, and changes nothing in this version");
    }
    return !keys.get(ClassSettings.LEFTOVERS).isEmpty() // no other group may have them (SAFETY E10)
        || Stream.of(
                GroupKeys.RUNNERS,
                GroupKeys.PREFER,
                GroupKeys.PREFER_ZONE,
                GroupKeys.APART_FROM,
                GroupKeys.FAILBACK,
                GroupKeys.PROFILE)
            .anyMatch(keys::isWritten);
  }

  private boolean isSupported(GroupName name, Values keys) {
    Written unsupported = unsupported(keys);
    if (unsupported != null) {
      problems.warning(
          unsupported.valueAt(),
          "group %s is not run: this version does not support `%s %s`"
              .formatted(name, unsupported.usedName(), unsupported.value()),
          Suspicion.POSSIBLE);
    }
    return unsupported == null;
  }

  private static @Nullable Written unsupported(Values keys) {
    if (!List.of(GroupKeys.SCRIPT, GroupKeys.PACKAGE).contains(keys.get(GroupKeys.TYPE))) {
      return keys.written(GroupKeys.TYPE);
    }
    return keys.get(GroupKeys.ROLE).equals(GroupKeys.MASTER) ? null : keys.written(GroupKeys.ROLE);
  }

  private GroupConfig config(GroupName name, Values keys) {
    // Mistakes in section time are reported once, by Assembly, not for each group.
    LeaseRules rules = new LeaseRules(values, keys, new Problems());
    Timing lease = rules.timing();
    Profile own = keys.find(GroupKeys.PROFILE);
    Duration failback = keys.get(GroupKeys.FAILBACK);
    boolean isPackage = isPackage(name, keys);
    return new GroupConfig(
        isPackage ? GroupSpec.Type.PACKAGE : GroupSpec.Type.SCRIPT,
        folder(name, keys, values),
        lease,
        isPackage && own == null,
        rules.statusInterval(),
        keys.or(GroupKeys.RUNNERS, List.of()).stream().distinct().toList(),
        keys.or(GroupKeys.PREFER, List.of()).stream().distinct().toList(),
        failback.isZero() ? null : failback,
        keys.get(ClassSettings.LEFTOVERS),
        keys.find(GroupKeys.PREFER_ZONE),
        keys.or(GroupKeys.APART_FROM, List.of()).stream().distinct().toList());
  }
}
