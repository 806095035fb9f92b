package dev.koi.node.status;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.Holder;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.PackagesView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The packages in lite-raft's words, for {@code koi package status} and {@code check}. */
public final class PackageList {

  private final ClusterView cluster;

  public PackageList(ClusterView cluster) {
    this.cluster = cluster;
  }

  /** Why there is no package of this name; null if there is one. */
  public static @Nullable Response refusal(Agreed agreed, String name) {
    if (agreed.level() < FeatureLevel.GROUPS) {
      return Response.refused(
          Refusal.FAILED,
          "Packages need feature level 2: upgrade every node, then run `koi upgrade finalize`.");
    }
    GroupSpec spec = GroupName.isLegal(name) ? agreed.spec().group(new GroupName(name)) : null;
    if (spec != null && spec.type() == GroupSpec.Type.PACKAGE) {
      return null;
    }
    return Response.refused(
        Refusal.UNKNOWN_GROUP,
        spec != null || name.equals(GroupName.DEFAULT.text())
            ? name + " is a group of services, not a package: see `koi group show " + name + "`."
            : "There is no package " + name + ": `koi package init " + name + "` declares it.");
  }

  /**
   * One package, or with null all.
   *
   * @param check fail unless every node that has a package is heard and has the same script
   */
  public Response response(@Nullable String name, boolean check, Moment now) {
    Agreed agreed = cluster.agreed();
    Response refusal = name == null ? null : refusal(agreed, name);
    if (refusal != null) {
      return refusal;
    }
    List<PackagesView.Entry> entries = new ArrayList<>();
    agreed
        .spec()
        .groups()
        .forEach((group, spec) -> {
          boolean shown = !spec.removed() || agreed.group(group).holder() != null;
          if (spec.type() == GroupSpec.Type.PACKAGE
              && shown
              && (name == null || name.equals(group.text()))) {
            entries.add(entry(group, spec, check, now));
          }
        });
    boolean failed = check && entries.stream().anyMatch(entry -> !entry.problems().isEmpty());
    return Response.packages(
        new PackagesView(PackagesView.VERSION, entries), failed ? ExitCode.FAILED : ExitCode.DONE);
  }

  private PackagesView.Entry entry(GroupName group, GroupSpec spec, boolean check, Moment now) {
    GroupState state = cluster.agreed().group(group);
    Holder holder = state.holder();
    List<PackagesView.Node> nodes = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    List<Peer> peers = new ArrayList<>(cluster.heard().peers().values());
    peers.sort(Comparator.comparing(peer -> peer.card().name().text()));
    for (Peer peer : peers) {
      GroupReport report = peer.group(group);
      String name = peer.card().name().text();
      if (report == null || report.services().isEmpty()) {
        if (isExpected(group, spec, peer, report)) {
          nodes.add(new PackagesView.Node(name, "failed", null));
          problems.add(name + " has no usable control script.");
        }
        continue;
      }
      String role = role(group, peer, report, now);
      long digest = report.digests().scripts();
      nodes.add(
          new PackagesView.Node(
              name,
              role,
              digest == GroupDigests.UNKNOWN ? null : HexFormat.of().toHexDigits(digest)));
      if (role.equals("unreachable")) {
        problems.add(name + " is not heard; its checksum is the last that it reported.");
      } else if (!check) {
        report.services().stream()
            .filter(ServiceReport::failed)
            .forEach(service -> problems.add(name + ": " + service.message()));
        report.problems().forEach(p -> problems.add(name + ": " + p.text() + "; " + p.advice()));
      }
    }
    addDifference(nodes, problems);
    return new PackagesView.Entry(
        group.text(),
        holder == null ? null : cluster.nameOf(holder.node()).text(),
        state(group, state, nodes, now),
        state.epoch().equals(Epoch.NONE) ? null : state.epoch().number(),
        (holder == null ? spec.timing() : holder.timing()).electorWait().toMillis(),
        nodes,
        problems);
  }

  /** Whether a node should have the script: it was told to run the package, or its file has it. */
  private boolean isExpected(
      GroupName group, GroupSpec spec, Peer peer, @Nullable GroupReport report) {
    if (spec.origin() == GroupSpec.Origin.COMMAND) {
      return !cluster.agreed().spec().wish(group, peer.id()).stopped();
    }
    return report != null || spec.runners().contains(peer.card().name());
  }

  private static void addDifference(List<PackagesView.Node> nodes, List<String> problems) {
    List<PackagesView.Node> known = nodes.stream().filter(node -> node.checksum() != null).toList();
    if (known.stream().map(PackagesView.Node::checksum).distinct().count() > 1) {
      String all =
          known.stream().map(n -> n.name() + " " + n.checksum()).collect(Collectors.joining(", "));
      problems.add("The control script differs between the nodes: " + all + ".");
    }
  }

  private boolean isHeard(Peer peer, Moment now) {
    return peer.id().equals(cluster.self().id()) || peer.isFresh(now, cluster.self().patience());
  }

  private String role(GroupName group, Peer peer, GroupReport report, Moment now) {
    if (!isHeard(peer, now)) {
      return "unreachable";
    }
    if (cluster.agreed().group(group).isHeldBy(peer.id())) {
      return "owner";
    }
    if (cluster.agreed().wish(group, peer.id()).stopped()) {
      return "stopped";
    }
    return hasFailed(report) ? "failed" : "standby";
  }

  private String state(
      GroupName group, GroupState state, List<PackagesView.Node> nodes, Moment now) {
    Holder holder = state.holder();
    if (holder == null) {
      if (state.epoch().equals(Epoch.NONE)) {
        return "unknown";
      }
      return nodes.stream().anyMatch(node -> node.role().equals("failed")) ? "failed" : "halted";
    }
    if (state.unconfirmed()) {
      return "failed";
    }
    Peer owner = cluster.heard().peer(holder.incarnation());
    GroupReport report = owner == null || !isHeard(owner, now) ? null : owner.group(group);
    if (report == null) {
      return "unknown";
    }
    Held held = report.held();
    if (hasFailed(report)) {
      return "failing";
    }
    if (state.recall() != null) {
      return "halting";
    }
    if (held == null || !held.epoch().equals(state.epoch())) {
      return "starting";
    }
    return switch (held.phase()) {
      case GRANTED, PROMOTING -> "starting";
      case PROMOTED -> "running";
      case DEMOTING -> "halting";
      case UNCONFIRMED -> "failed";
    };
  }

  private static boolean hasFailed(GroupReport report) {
    return report.services().stream().anyMatch(ServiceReport::failed);
  }
}
