package dev.koi.services.template;

import dev.koi.core.guard.Leftover;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.FolderScan;
import dev.koi.services.NestedMounts;
import dev.koi.services.SharedDisks;
import dev.koi.services.TemplateStamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The devices and mount points that a group's services provide on the master. A service that is
 * promoted after them may use these, although they are missing on a standby.
 */
public final class GroupStorage {

  private static final String DEVICES = "KOI_GROUP_DEVICES";
  private static final String MOUNTS = "KOI_GROUP_MOUNTS";
  private static final String OUTER_MOUNTS = "KOI_OUTER_MOUNTS";

  /**
   * A service of the group.
   *
   * @param template empty if it has none
   * @param devices shell patterns of those that it provides
   */
  public record Member(
      String name,
      @Nullable Integer priority,
      String template,
      ServiceOptions options,
      List<String> devices) {

    /** With the devices that its template declares. */
    public static Member of(
        String name, @Nullable Integer priority, String template, ServiceOptions options) {
      List<String> devices = TemplateCatalog.devices(template).patterns(options.environment());
      return new Member(name, priority, template, options, devices);
    }

    /** An installed service. It blocks. */
    public static Member of(FolderScan.Service service) {
      String template = TemplateStamp.read(service.path()).map(TemplateStamp::template).orElse("");
      return of(service.name().text(), service.priority(), template, service.conf().options());
    }

    private boolean provides(String path) {
      return path.startsWith("/dev/")
          ? SharedDisks.matches(devices, path)
          : NestedMounts.of(options).stream().anyMatch(mount -> mount.name().equals(path));
    }
  }

  /** A device or mount point that a service uses, and the service that no longer provides it. */
  public record Loss(String user, String path, String provider) {}

  private final List<Member> members;

  public GroupStorage(Collection<Member> members) {
    this.members = List.copyOf(members);
  }

  /** For the scripts of an installed service from a template. Empty values are left out. */
  public Map<String, String> scriptVariables(String service) {
    Map<String, String> variables = new TreeMap<>();
    for (Member member : members) {
      if (member.name().equals(service) && !member.template().isEmpty()) {
        variables.put(DEVICES, devices(member.priority()));
        variables.put(OUTER_MOUNTS, outerMounts(member));
      }
    }
    variables.values().removeIf(String::isEmpty);
    return variables;
  }

  private String outerMounts(Member inner) {
    return members.stream()
        .filter(outer -> Objects.equals(outer.priority(), inner.priority()))
        .filter(outer -> inner.options().mountsBelow(outer.options()))
        .map(outer -> String.valueOf(outer.options().mount()))
        .collect(Collectors.joining("\n"));
  }

  /**
   * A sentence for each further mount that a later one would hide if the group had those members.
   */
  public List<String> hiddenIn(GroupStorage next) {
    List<String> found = next.hiddenMounts();
    found.removeAll(hiddenMounts());
    return found;
  }

  private List<String> hiddenMounts() {
    List<String> found = new ArrayList<>();
    for (Member outer : members) {
      Leftover above = outer.options().mount();
      if (above == null || above.name().startsWith("/dev/")) {
        continue;
      }
      for (Member inner : promotedBefore(outer.priority()).toList()) {
        if (inner.options().mountsBelow(outer.options())) {
          found.add(
              "%s of %s would be mounted after %s and hide it. Give %s a priority of at least %s"
                  .formatted(
                      above,
                      outer.name(),
                      inner.options().mount(),
                      inner.name(),
                      outer.priority()));
        }
      }
    }
    return found;
  }

  /** The service's disk, as {@link SharedDisks} names it. */
  public @Nullable String sharedDisk(Member service) {
    List<String> provided =
        promotedBefore(service.priority()).flatMap(member -> member.devices().stream()).toList();
    return SharedDisks.of(service.template(), service.options(), provided);
  }

  /** What the services from templates would miss if the group had those members instead. */
  public List<Loss> lostIn(GroupStorage next) {
    List<Loss> losses = new ArrayList<>();
    for (Member user : next.members) {
      for (String path : new TreeSet<>(user.options().environment().values())) {
        if (!user.template().isEmpty() && next.provider(path, user).isEmpty()) {
          provider(path, user).ifPresent(name -> losses.add(new Loss(user.name(), path, name)));
        }
      }
    }
    return losses;
  }

  private Optional<String> provider(String path, Member user) {
    return promotedBefore(user.priority())
        .filter(member -> !member.name().equals(user.name()) && member.provides(path))
        .map(Member::name)
        .findFirst();
  }

  /**
   * For the check of a service with this priority.
   *
   * @param declared the leftovers that koi.conf gives the group
   */
  Map<String, String> checkVariables(@Nullable Integer priority, List<Leftover> declared) {
    Stream<Leftover> ofServices =
        promotedBefore(priority).flatMap(member -> NestedMounts.of(member.options()).stream());
    return Map.of(DEVICES, devices(priority), MOUNTS, mountPoints(ofServices, declared));
  }

  /** The value of {@code KOI_GROUP_MOUNTS}. */
  public static String mountPoints(Stream<Leftover> ofServices, List<Leftover> declared) {
    return Stream.concat(ofServices, declared.stream())
        .filter(leftover -> leftover.kind() == Leftover.Kind.MOUNT)
        .map(Leftover::name)
        .filter(path -> !path.startsWith("/dev/"))
        .distinct()
        .collect(Collectors.joining("\n"));
  }

  private String devices(@Nullable Integer priority) {
    return promotedBefore(priority)
        .flatMap(member ->
            member.devices().stream()
                .map(pattern -> pattern + " " + member.template() + " " + member.name()))
        .collect(Collectors.joining("\n"));
  }

  /** A service without a priority has no place in the order. */
  private Stream<Member> promotedBefore(@Nullable Integer priority) {
    return members.stream()
        .filter(each -> priority != null && each.priority() != null && each.priority() < priority);
  }
}
