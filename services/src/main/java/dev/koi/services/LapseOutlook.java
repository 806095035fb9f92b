package dev.koi.services;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.elector.RenewalGrace;
import dev.koi.core.guard.Leftover;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.message.Action;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.runner.SuspensionRole;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a lapse of its lease would suspend a group with these settings and services (SAFETY S1),
 * at the latest feature level.
 */
public record LapseOutlook(Configuration configuration, GroupName group, List<Member> members) {

  /** A service as the daemon would run it. {@code template} is empty if it has none. */
  public record Member(ServiceSpec spec, String template) {

    /** It blocks. */
    public static Member of(FolderScan.Service service, boolean promotableAgent) {
      Map<Action, Script> scripts = new EnumMap<>(Action.class);
      service
          .scripts()
          .forEach((action, file) -> scripts.put(action, Script.whatever(file.path().toString())));
      ServiceSpec spec =
          new ServiceSpec(
              service.name(),
              service.priority(),
              service.single(),
              service.path().toString(),
              scripts,
              service.disabled());
      return new Member(
          spec.with(DatabaseTemplates.marked(service.path(), service.conf().options()))
              .adapted(promotableAgent, ""),
          TemplateStamp.read(service.path()).map(TemplateStamp::template).orElse(""));
    }

    /** Whether it is a unit, a container or a program that runs only on the master. */
    public boolean isApplication() {
      ServiceOptions options = spec.options();
      return (options.role() == null || options.role() == ServiceRole.MASTER)
          && (template.equals("container")
              || options.type() instanceof ServiceType.Systemd
              || options.type() instanceof ServiceType.Run);
    }

    private boolean lacksOnlyTheKey() {
      return isApplication()
          && spec.options().suspend() == null
          && spec.options().leftovers().isEmpty();
    }

    private @Nullable String obstacle() {
      if (lacksOnlyTheKey()) {
        return spec.name() + " lacks `suspend true`";
      }
      return switch (SuspensionRole.of(spec)) {
        case UNAFFECTED, ADDRESS, DATABASE, DECLARED, DECLARED_UNIT -> null;
        case TURNED_OFF -> spec.name() + " has `suspend false`";
        case HAS_LEFTOVER -> spec.name() + " has " + leftover() + ", which koi cannot suspend";
        case NEEDS_DEMOTE -> spec.name() + " is not known to be safe to freeze";
      };
    }

    /** Names the first leftover that a suspension cannot remove and restore. */
    private String leftover() {
      Leftover first =
          spec.leftovers().stream().filter(each -> !each.isOfVip()).findFirst().orElseThrow();
      return switch (first.kind()) {
        case ADDRESS -> "the address " + first;
        case ROUTE -> "the route " + first;
        case UNIT -> "the systemd unit " + first;
        case MOUNT -> "the mount " + first;
        case DOCKER -> "the container " + first.name().substring(Leftover.DOCKER.length());
      };
    }
  }

  public LapseOutlook {
    members = List.copyOf(members);
  }

  /** Whether this valid key of a service says {@code suspend true}. */
  public static boolean allowsFreezing(Entry key) {
    return key.key().equals(ServiceKeys.SUSPEND.name())
        && ServiceKeys.SUSPEND.format().read(Entries.text(key));
  }

  /** Why the group is demoted instead; null if it is suspended. */
  public @Nullable String obstacle() {
    String ofSettings = settingsObstacle();
    if (ofSettings != null || members.isEmpty()) {
      return ofSettings == null ? "it has no service" : ofSettings;
    }
    return members.stream()
        .sorted(Comparator.comparing(Member::lacksOnlyTheKey))
        .flatMap(each -> Stream.ofNullable(each.obstacle()))
        .findFirst()
        .orElse(null);
  }

  /** The services that need {@code suspend true}, if the group is then suspended. */
  public List<ServiceName> lackingTheKey() {
    boolean helps =
        settingsObstacle() == null
            && members.stream().allMatch(each -> each.lacksOnlyTheKey() || each.obstacle() == null);
    return members.stream()
        .filter(each -> helps && each.lacksOnlyTheKey())
        .map(each -> each.spec().name())
        .toList();
  }

  private @Nullable String settingsObstacle() {
    GroupConfig section = configuration.groups().sections().get(group);
    Configuration.Guards guards = configuration.node().guards();
    GroupClass kind = (section == null ? configuration.time().lease() : section.lease()).kind();
    if (!configuration.cluster().allowsSuspension()) {
      return "a suspension needs koi's own store without a tiebreak";
    }
    if (!guards.on()) {
      return "the guards are off";
    }
    if (!RenewalGrace.suitsClass(
        kind, FeatureLevel.WIDER_SUSPENSION, configuration.fencesDisks())) {
      return "the class is " + kind.word() + (kind == GroupClass.FENCE ? " with fence_scsi" : "");
    }
    return (section == null ? guards.leftovers() : section.leftovers()).isEmpty()
        ? null
        : "the group has leftovers";
  }
}
