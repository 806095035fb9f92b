package dev.koi.node.admin;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.config.Problem;
import dev.koi.config.Review;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Timing;
import dev.koi.core.message.Declarations.Purpose;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import dev.koi.node.base.PeerCalls;
import dev.koi.node.base.Post;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.datagram.MessageCodec;
import dev.koi.wire.frame.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sends this node's definitions of groups to the leader: by itself those that the cluster has never
 * had, and all of them for a reload or {@code koi package init}.
 */
public final class GroupDeclarer {

  private static final Duration RESEND = Duration.ofMillis(200);

  /** Long enough for an election, and for control scripts that do not answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  /** Until a group that could not be declared automatically is tried again. */
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final ClusterView cluster;
  private final Post post;
  private final Folders folders;
  private final Entropy entropy;
  private final Diary diary;
  private final PeerCalls calls;

  /** The groups in the state file of the run before. */
  private final Set<GroupName> earlier;

  private SortedMap<GroupName, GroupName> misspelt = new TreeMap<>();
  private final Map<Long, Declaration> underWay = new LinkedHashMap<>();

  /**
   * One for the groups of services and one for each package, so that a hanging script delays no
   * other.
   */
  private final Map<Declaration, Set<GroupName>> automatic = new LinkedHashMap<>();

  private final Map<GroupName, Moment> retries = new TreeMap<>();
  private final Set<String> logged = new LinkedHashSet<>();
  private @Nullable ClusterSpec comparedSpec;
  private @Nullable Configuration comparedFile;

  public GroupDeclarer(
      ClusterView cluster,
      Post post,
      PeerCalls calls,
      Folders folders,
      Entropy entropy,
      Diary diary,
      Set<GroupName> earlier) {
    this.earlier = Set.copyOf(earlier);
    this.cluster = cluster;
    this.post = post;
    this.folders = folders;
    this.entropy = entropy;
    this.diary = diary;
    this.calls = calls;
  }

  /**
   * Begins to declare the groups of a file that was read again; null if there is nothing to
   * declare.
   */
  public @Nullable Declaration reconfigure(Configuration next, Moment now) {
    SortedMap<GroupName, GroupConfig> before = cluster.self().configuration().groups().sections();
    SortedMap<GroupName, GroupConfig> after = next.groups().sections();
    boolean declared =
        cluster.agreed().spec().groups().values().stream()
            .anyMatch(spec -> !spec.removed() && spec.origin() == GroupSpec.Origin.FILE);
    if (!isEnabled() || (before.isEmpty() && after.isEmpty() && !declared)) {
      return null;
    }
    // Without a leader the rest of a file must still reload: it may be what brings the leader back.
    boolean same = cluster.self().configuration().groups().named().equals(next.groups().named());
    if (same && !cluster.hearsLeader(now)) {
      return null;
    }
    SortedSet<GroupName> dropped = new TreeSet<>(before.keySet());
    dropped.removeAll(after.keySet());
    return begin(Purpose.RECONFIGURE, after, dropped, now);
  }

  /**
   * Why the groups of a file were not declared, when {@link #reconfigure} began nothing; else null.
   */
  public @Nullable String whyUndeclared(Configuration next, Moment now) {
    if (next.groups().sections().isEmpty()) {
      return null;
    }
    if (!cluster.hearsLeader(now)) {
      return "no leader is heard, so the cluster's groups are unchanged: run `koi reconfigure`"
          + " again later";
    }
    return next.groups().named().isEmpty()
        ? null
        : "named groups run only after `koi upgrade finalize`";
  }

  /** The error if the next files would replace a running group by a mistyped one; else null. */
  public @Nullable Problem misspeltGroup(Review running, Review next) {
    Agreed agreed = cluster.agreed();
    return running.misspeltGroup(
        next, group -> agreed.group(group).holder() != null, agreed.spec()::isDeclared);
  }

  /** The groups that this node does not declare by itself, for {@code koi status}. */
  public List<String> withheld() {
    List<String> lines = new ArrayList<>();
    misspelt.forEach((name, old) ->
        lines.add(
            ("group %s of koi.conf is not declared, since this node had group %s before; did"
                    + " you mean %2$s? If not, `koi reconfigure` there declares it")
                .formatted(name, old)));
    return lines;
  }

  Declaration initPackage(GroupName name, Moment now) {
    Configuration configuration = cluster.self().configuration();
    Timing lease = configuration.time().lease();
    GroupConfig group =
        new GroupConfig(
            GroupSpec.Type.PACKAGE,
            configuration.groups().packageFolder(),
            // What default needs of a watchdog or fence, a package needs too; and its stop must
            // always run.
            lease.kind() == GroupClass.CRASH_ONLY
                ? Timing.of(lease.renew(), lease.soft(), lease.hard(), lease.budget())
                : lease,
            true,
            configuration.time().statusInterval(),
            List.of(),
            List.of(),
            null,
            List.of(),
            null,
            List.of());
    return begin(Purpose.PACKAGE_INIT, new TreeMap<>(Map.of(name, group)), new TreeSet<>(), now);
  }

  private boolean isEnabled() {
    return cluster.agreed().level() >= FeatureLevel.GROUPS;
  }

  private Declaration begin(
      Purpose purpose,
      SortedMap<GroupName, GroupConfig> groups,
      SortedSet<GroupName> dropped,
      Moment now) {
    Declaration declaration =
        new Declaration(entropy.draw(), purpose, groups, dropped, now, now.plus(PATIENCE));
    underWay.put(declaration.id, declaration);
    if (declaration.awaitsScripts()) {
      RunnerNames.find(
          cluster,
          calls,
          declaration.deadline,
          now,
          all -> readPackages(declaration, groups, all),
          why -> declaration.end(Refusal.FAILED, List.of(why)));
    }
    return declaration;
  }

  /** A control script is asked for the priorities of the group's runners, or else of all. */
  private void readPackages(
      Declaration declaration, SortedMap<GroupName, GroupConfig> groups, Set<NodeName> all) {
    declaration.askedScripts = true;
    groups.forEach((name, group) -> {
      if (group.type() == GroupSpec.Type.PACKAGE) {
        Set<NodeName> nodes =
            group.runners().isEmpty() ? all : new LinkedHashSet<>(group.runners());
        folders.readPackage(declaration.id, name, group.folder(), nodes);
      }
    });
  }

  public void scriptRead(Event.PackageRead read) {
    Declaration declaration = underWay.get(read.ticket());
    if (declaration != null) {
      declaration.scriptRead(read);
    }
  }

  public void answered(Message.Declared answer) {
    Declaration declaration = underWay.remove(answer.id());
    if (declaration != null) {
      boolean refused = !answer.errors().isEmpty();
      declaration.end(refused ? Refusal.FAILED : null, refused ? answer.errors() : answer.notes());
    }
  }

  public void step(Moment now) {
    declareMissing(now);

    if (!underWay.isEmpty()) {
      underWay.values().forEach(declaration -> advance(declaration, now));
      underWay.values().removeIf(declaration -> declaration.outcome() != null);
    }
    if (!automatic.isEmpty()) {
      automatic.entrySet().removeIf(entry -> hasEnded(entry.getKey(), entry.getValue(), now));
    }
  }

  public Moment nextWake(Moment atLatest) {
    Moment next = atLatest;
    for (Declaration declaration : underWay.values()) {
      next = next.min(declaration.awaitsScripts() ? declaration.deadline : declaration.nextSend);
    }
    for (Moment retry : retries.values()) {
      next = next.min(retry);
    }
    return next;
  }

  private void advance(Declaration declaration, Moment now) {
    if (!now.isBefore(declaration.deadline)) {
      timedOut(declaration);
    } else if (declaration.awaitsScripts()) {
      return;
    } else if (!declaration.errors.isEmpty()) {
      declaration.end(Refusal.FAILED, declaration.errors);
    } else if (declaration.purpose == Purpose.AUTOMATIC && declaration.isEmpty()) {
      declaration.end(null, List.of()); // its control script is not here
    } else if (!now.isBefore(declaration.nextSend)) {
      send(declaration, now);
    }
  }

  private void timedOut(Declaration declaration) {
    if (declaration.askedScripts && declaration.awaitsScripts()) {
      declaration.end(
          Refusal.NOT_IN_TIME, List.of("A control script did not answer `echo` in time."));
    } else if (declaration.sent) {
      String text =
          "The leader did not confirm the groups in time; `koi group list` shows what is agreed.";
      declaration.end(Refusal.NO_QUORUM, List.of(text));
    } else {
      declaration.end(
          Refusal.NO_LEADER, List.of("Groups change only with a leader, and none is heard."));
    }
  }

  private void send(Declaration declaration, Moment now) {
    declaration.nextSend = now.plus(RESEND);
    NodeId leader = cluster.leader();
    if (leader == null || !cluster.hearsLeader(now)) {
      return;
    }
    Message message = new Message.Declare(declaration.id, declaration.declarations());
    if (!declaration.sent && MessageCodec.encode(message).length > Frame.MAX_MESSAGE) {
      String text =
          "The groups of this file need more than 64 KiB to send: keep only this node's groups in"
              + " it.";
      declaration.end(Refusal.TOO_LONG, List.of(text));
      return;
    }
    declaration.sent = true;
    post.to(leader, message, now);
  }

  @SuppressWarnings(
      "ReferenceEquality") // both are replaced when they change, and this runs for every event
  private void declareMissing(Moment now) {
    Configuration file = cluster.self().configuration();
    ClusterSpec spec = cluster.agreed().spec();
    boolean due = !retries.isEmpty() && retries.values().removeIf(retry -> !now.isBefore(retry));
    if (!due && file == comparedFile && spec == comparedSpec) {
      return;
    }
    comparedFile = file;
    comparedSpec = spec;
    SortedMap<GroupName, GroupConfig> missing = new TreeMap<>(file.groups().sections());
    missing.keySet().removeAll(spec.groups().keySet());
    misspelt = MisspeltGroups.find(file.groups().sections().keySet(), earlier, spec);
    missing.keySet().removeAll(misspelt.keySet());
    missing.keySet().removeAll(retries.keySet());
    automatic.values().forEach(missing.keySet()::removeAll);
    if (missing.isEmpty() || !isEnabled()) {
      return;
    }
    SortedMap<GroupName, GroupConfig> services = new TreeMap<>();
    missing.forEach((name, group) -> {
      if (group.type() == GroupSpec.Type.SCRIPT) {
        services.put(name, group);
      } else {
        beginAutomatic(new TreeMap<>(Map.of(name, group)), now);
      }
    });
    if (!services.isEmpty()) {
      beginAutomatic(services, now);
    }
  }

  private void beginAutomatic(SortedMap<GroupName, GroupConfig> groups, Moment now) {
    automatic.put(begin(Purpose.AUTOMATIC, groups, new TreeSet<>(), now), groups.keySet());
  }

  private boolean hasEnded(Declaration declaration, Set<GroupName> groups, Moment now) {
    Declaration.Outcome outcome = declaration.outcome();
    if (outcome == null) {
      return false;
    }
    if (outcome.refusal() != null) {
      outcome.lines().stream().filter(logged::add).forEach(diary::warn);
    }
    groups.forEach(name -> retries.put(name, now.plus(RETRY)));
    return true;
  }
}
