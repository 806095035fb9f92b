package dev.koi.node.admin;

import dev.koi.config.GroupConfig;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.message.Declarations;
import dev.koi.core.message.Declarations.Definition;
import dev.koi.core.message.Declarations.Purpose;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.PackageParameters;
import dev.koi.core.time.Moment;
import dev.koi.node.port.Event;
import dev.koi.wire.api.Refusal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One request of the {@link GroupDeclarer}: its control scripts are read, then it is sent until
 * answered.
 */
public final class Declaration {

  /**
   * How it ended.
   *
   * @param refusal null if it is agreed
   * @param lines what changed, or why nothing did
   */
  public record Outcome(@Nullable Refusal refusal, List<String> lines) {}

  final long id;
  final Purpose purpose;
  final Moment deadline;
  final List<String> errors = new ArrayList<>();
  Moment nextSend;
  boolean sent;
  boolean askedScripts;

  private final SortedMap<GroupName, GroupConfig> groups;
  private final SortedSet<GroupName> dropped;
  private final SortedMap<GroupName, Definition> definitions = new TreeMap<>();
  private final Set<GroupName> unread = new HashSet<>();
  private @Nullable Outcome outcome;

  Declaration(
      long id,
      Purpose purpose,
      SortedMap<GroupName, GroupConfig> groups,
      SortedSet<GroupName> dropped,
      Moment now,
      Moment deadline) {
    this.id = id;
    this.purpose = purpose;
    this.groups = groups;
    this.dropped = dropped;
    this.nextSend = now;
    this.deadline = deadline;
    groups.forEach((name, group) -> {
      if (group.type() == GroupSpec.Type.PACKAGE) {
        unread.add(name);
      } else {
        definitions.put(name, new Definition(group.spec()));
      }
    });
  }

  /** Null while it is under way. */
  public @Nullable Outcome outcome() {
    return outcome;
  }

  void end(@Nullable Refusal refusal, List<String> lines) {
    outcome = new Outcome(refusal, List.copyOf(lines));
  }

  boolean awaitsScripts() {
    return !unread.isEmpty();
  }

  void scriptRead(Event.PackageRead read) {
    GroupName name = read.group();
    GroupConfig group = groups.get(name);
    if (group == null || !unread.remove(name)) {
      return;
    }
    PackageParameters parameters = read.parameters();
    if (parameters != null) {
      definitions.put(name, new Definition(spec(group, parameters)));
    } else if (!read.missing() || purpose == Purpose.PACKAGE_INIT) {
      errors.add("Cannot declare package " + name + ": " + read.why() + ".");
    } else if (purpose == Purpose.RECONFIGURE) {
      definitions.put(name, new Definition(group.spec(), true, group.leaseFromScript()));
    }
  }

  private GroupSpec spec(GroupConfig group, PackageParameters parameters) {
    GroupSpec written = group.spec();
    List<NodeName> prefer =
        group.prefer().isEmpty()
            ? parameters.prefer().stream().filter(written::allows).toList()
            : group.prefer();
    return new GroupSpec(
        written.type(),
        purpose == Purpose.PACKAGE_INIT ? GroupSpec.Origin.COMMAND : GroupSpec.Origin.FILE,
        group.leaseFromScript() ? parameters.lease(group.lease()) : group.lease(),
        written.runners(),
        prefer,
        written.failback(),
        written.resources(),
        false,
        written.preferZone());
  }

  boolean isEmpty() {
    return definitions.isEmpty();
  }

  Declarations declarations() {
    return new Declarations(purpose, definitions, dropped);
  }
}
