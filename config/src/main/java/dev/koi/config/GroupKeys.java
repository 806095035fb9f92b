package dev.koi.config;

import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import java.time.Duration;
import java.util.List;

/**
 * The keys of sections {@code group} and {@code package}, except those in {@link ClassSettings}.
 */
final class GroupKeys {

  static final String GROUPS_FOLDER = "/etc/koi/groups";
  static final String SCRIPT = "script";
  static final String PACKAGE = "package";
  static final String MASTER = "master";

  private static final Kind<List<NodeName>> NODES =
      new Kind.Listed<>(new Kind.Name(), "list of node names");

  static final Setting<String> FOLDER =
      Setting.optional(
              "group.folder",
              new Kind.Place("folder"),
              GROUPS_FOLDER + "/NAME; service.folder for `default`; package.folder for a package",
              "Where its services are on this node, or its control script.")
          .inPlace();
  static final Setting<String> TYPE =
      Setting.of(
              "group.type",
              Kind.Choice.of(List.of(SCRIPT, PACKAGE, "run", "ocf", "systemd", "vip")),
              SCRIPT,
              "`script`: a folder of services. `package`: one control script, named like the group."
                  + " The other types are reserved: such a group is not run.")
          .inPlace();
  static final Setting<Profile> PROFILE =
      Setting.optional(
              "group.profile",
              new Kind.Choice<>(TimeSettings.profiles()),
              "section time; for a package, its script's time-outs",
              "Its lease and status interval. The overrides in section time do not apply to it.")
          .fromNextGrant();
  static final Setting<List<NodeName>> RUNNERS =
      Setting.optional("group.runners", NODES, "all runners", "The nodes that may hold it.")
          .inPlace();
  static final Setting<List<NodeName>> PREFER =
      Setting.optional(
              "group.prefer", NODES, "nobody", "The nodes that should hold it, best first.")
          .inPlace();
  static final Setting<ZoneName> PREFER_ZONE =
      Setting.optional(
              "group.prefer_zone",
              new Kind.Zone(),
              "no zone",
              "The [zone](../explanation/zones.md) that should hold it. Its nodes come after those"
                  + " of `prefer`.")
          .inPlace();
  static final Setting<List<GroupName>> APART_FROM =
      Setting.optional(
              "group.apart_from",
              new Kind.Listed<>(new Kind.Group(), "list of group names"),
              "none",
              "Groups whose masters it [avoids](groups.md#placement).")
          .inPlace();

  static final Setting<Duration> FAILBACK =
      Setting.of(
              "group.failback",
              new Kind.Failback(),
              "never",
              "Whether it moves back to a preferred node that has returned, and after how long.")
          .inPlace();
  static final Setting<String> ROLE =
      Setting.of(
              "group.role",
              Kind.Choice.of(List.of(MASTER, "standby", "any")),
              MASTER,
              "Reserved: a named group with another role than `master` is not run.")
          .later();
  static final Setting<String> PACKAGE_FOLDER =
      Setting.of(
              "package.folder",
              new Kind.Place("folder"),
              GroupsConfig.NONE.packageFolder(),
              "Where the control scripts are, one for each package and named like it.")
          .inPlace();

  static final List<Setting<?>> ALL =
      List.of(
          FOLDER,
          TYPE,
          PROFILE,
          RUNNERS,
          PREFER,
          PREFER_ZONE,
          APART_FROM,
          FAILBACK,
          ROLE,
          PACKAGE_FOLDER);

  private GroupKeys() {}
}
