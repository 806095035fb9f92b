package dev.koi.node.admin;

import static dev.koi.node.admin.PeersRecorder.endpoint;

import dev.koi.config.Configuration;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.join.JoinAnswer;
import dev.koi.config.join.JoinExchange;
import dev.koi.config.join.JoinRequest;
import dev.koi.config.keys.KeyRotation;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.collect.Bytes;
import dev.koi.core.heard.Peer;
import dev.koi.core.join.JoinPolicy;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.join.JoinedNode;
import dev.koi.core.join.NodeRole;
import dev.koi.core.join.RoleRecords;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.English;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.store.Command;
import dev.koi.core.time.Moment;
import dev.koi.node.events.Diary;
import dev.koi.node.links.AddressText;
import dev.koi.node.links.Path;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.raft.Member;
import dev.koi.node.status.ClusterView;
import dev.koi.wire.frame.Priority;
import dev.koi.wire.seal.Hashes;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code koi join}. The leader spends the token and sends the key; other nodes name the
 * leader.
 */
final class JoinServer {

  /** Anyone can send these datagrams, so the work spent on them is bounded. */
  private static final int MAX_PER_SECOND = 50;

  private static final int MAX_REMEMBERED_GRANTS = 16;

  private final ClusterView cluster;
  private final Supplier<@Nullable KeyValueStore> members;
  private final PeersRecorder peers;
  private final Ports ports;
  private final Diary diary;

  /**
   * By the joiner's key: a repeated request gets the same datagrams, whichever of them were lost.
   */
  private final SequencedMap<Bytes, List<byte[]>> grants = new LinkedHashMap<>();

  private Moment window;
  private int inWindow;
  private @Nullable Bytes lastRefused;

  /** One join is decided at a time, so that each decision sees the entry of the one before. */
  private boolean writing;

  JoinServer(
      ClusterView cluster,
      Supplier<@Nullable KeyValueStore> members,
      PeersRecorder peers,
      Ports ports,
      Diary diary) {
    this.cluster = cluster;
    this.members = members;
    this.peers = peers;
    this.ports = ports;
    this.diary = diary;
    this.window = cluster.self().began();
  }

  /** Takes a datagram that {@link JoinExchange#isRequest}; false if it changes nothing. */
  boolean receive(InetSocketAddress from, byte[] datagram, Moment now) {
    if (!now.isBefore(window.plus(Duration.ofSeconds(1)))) {
      window = now;
      inWindow = 0;
    }
    if (++inWindow > MAX_PER_SECOND) {
      return false;
    }
    JoinExchange.Received asked = JoinExchange.receive(datagram, cluster.self().settings().keys());
    if (asked == null) {
      send(from, List.of(JoinExchange.unknownToken(datagram)));
      return false;
    }
    List<byte[]> granted = grants.get(asked.joinerKey());
    KeyValueStore member = members.get();
    if (granted != null) {
      send(from, granted);
    } else if (!cluster.self().configuration().cluster().hasStore()) {
      refuse(from, asked, "this cluster has no store (cluster.electors), which joining needs");
    } else if (request(asked).voter() && member != null && !(member instanceof Member)) {
      refuse(
          from,
          asked,
          "this cluster's store is etcd, and joining copies no etcd settings or credentials. Join"
              + " with --no-elector; to make the node an elector, copy the store section and its"
              + " files there, set `elector true`, and add it to cluster.electors");
    } else if (member == null || !member.leads()) {
      answer(from, asked, redirect(now));
    } else if (member.requiredLevel() < FeatureLevel.GROUPS) {
      Peer own = cluster.heard().peer(cluster.self().id());
      if (own == null || own.card().highWater().level() >= FeatureLevel.GROUPS) {
        answer(from, asked, new JoinAnswer.Retry("the cluster is starting", List.of()));
      } else {
        refuse(
            from,
            asked,
            "the cluster is at feature level 1: run `koi upgrade finalize` there first");
      }
    } else if (request(asked).voter()
        && asked.request().supportedLevel() < member.requiredLevel()) {
      refuse(
          from,
          asked,
          "the cluster is at feature level "
              + member.requiredLevel()
              + ", which this node's koi does not support: upgrade it first");
    } else if (request(asked).voter()
        && cluster.storeTiebreak().usesStore()
        && !member.memberNames().contains(asked.request().name())) {
      refuse(from, asked, English.of(new RaftReason.Refusal.TiebreakSet()));
    } else if (KeyRotation.isUnderWay(cluster.self().settings().keys())) {
      refuse(
          from,
          asked,
          "the cluster key is being rotated: finish `koi key rotate`, then make a new token");
    } else if (!writing) {
      decide(from, asked, member, now);
    }
    return true;
  }

  /** With the role and the port that a replacement inherits. */
  private JoinRequest request(JoinExchange.Received asked) {
    JoinRequest request = asked.request();
    KeyValueStore member = members.get();
    if (member == null || !request.replace()) {
      return request;
    }
    JoinedNode former = new JoinRecords(member.state().store()).node(request.name());
    return request.inheriting(
        formerRole(request, member),
        former == null ? null : Endpoint.of(former.address(), request.port()).port());
  }

  /** What was last heard is newer than the record, and needs no feature level. */
  private @Nullable NodeRole formerRole(JoinRequest request, KeyValueStore member) {
    if (!request.replace()) {
      return null;
    }
    return cluster
        .heard()
        .named(request.name().text())
        .map(peer -> RoleRecorder.roleOf(peer.card()))
        .orElseGet(() -> new RoleRecords(member.state().store()).role(request.name()));
  }

  private JoinAnswer redirect(Moment now) {
    NodeId leader = cluster.leader();
    if (leader == null) {
      return new JoinAnswer.Retry(
          "the cluster has no leader; `koi status` there says why", List.of());
    }
    List<Endpoint> addresses =
        livePaths(now)
            .filter(path -> path.peer().equals(leader))
            .map(p -> endpoint(p.address()))
            .toList();
    return new JoinAnswer.Retry(
        "the leader, " + cluster.nameOf(leader) + ", has not answered", addresses);
  }

  private void decide(
      InetSocketAddress from, JoinExchange.Received asked, KeyValueStore member, Moment now) {
    JoinRequest request = request(asked);
    String host = Objects.requireNonNullElse(request.host(), AddressText.of(from.getAddress()));
    String address = new Endpoint(host, request.port()).text();
    NodeName name = request.name();
    JoinedNode node = new JoinedNode(name, request.voter(), address);
    byte[] attempt = Hashes.sha256(request.attempt().getBytes(StandardCharsets.UTF_8));
    JoinPolicy.Applicant applicant =
        new JoinPolicy.Applicant(
            node,
            asked.token().hash(),
            HexFormat.of().formatHex(attempt, 0, 16),
            asked.token().expires(),
            request.replace());
    String another = "; `koi join-token` on a node of the cluster prints a new one";
    switch (JoinPolicy.decide(
        applicant, known(member, now), ports.clock().wall().getEpochSecond())) {
      case JoinPolicy.Verdict.Admit _ -> admit(from, asked, applicant, member, now);
      case JoinPolicy.Verdict.Repeat _ -> grant(from, asked, member, List.of(), now);
      case JoinPolicy.Verdict.Expired _ -> {
        Instant expired = Instant.ofEpochSecond(applicant.expiresSeconds());
        refuse(from, asked, "the token expired at " + expired + " by the leader's clock" + another);
      }
      case JoinPolicy.Verdict.Used used ->
          refuse(from, asked, "the token was already used by node " + used.by() + another);
      case JoinPolicy.Verdict.NameRunning _ ->
          refuse(
              from,
              asked,
              "a node named " + name + " is running in the cluster; choose another --name");
      case JoinPolicy.Verdict.NameKnown _ ->
          refuse(
              from,
              asked,
              "the cluster already has a node named "
                  + name
                  + "; choose another --name, or add --replace"
                  + " if that node is gone for good");
      case JoinPolicy.Verdict.AddressTaken _ ->
          refuse(
              from,
              asked,
              "a node is running at " + address + "; choose another --address or --port");
    }
  }

  private JoinPolicy.Cluster known(KeyValueStore member, Moment now) {
    Set<NodeName> running = new HashSet<>(Set.of(cluster.self().settings().name()));
    cluster
        .heard()
        .fresh(now, cluster.self().patience())
        .forEach(peer -> running.add(peer.card().name()));
    Set<String> addresses =
        livePaths(now).map(p -> endpoint(p.address()).text()).collect(Collectors.toSet());
    return new JoinPolicy.Cluster(
        new JoinRecords(member.state().store()), member.memberNames(), running, addresses);
  }

  private void admit(
      InetSocketAddress from,
      JoinExchange.Received asked,
      JoinPolicy.Applicant applicant,
      KeyValueStore member,
      Moment now) {
    JoinedNode node = applicant.node();
    Command command = JoinRecords.admit(node, applicant.tokenHash(), applicant.attempt());
    List<String> warnings = replacesNobody(applicant, known(member, now));
    writing = true;
    MemberAdmission.write(
        member,
        command,
        done -> {
          writing = false;
          if (done) { // otherwise the joiner asks again
            String role = node.voter() ? "voter" : "runner";
            diary.info("Node " + node.name() + " at " + node.address() + " joined as a " + role);
            grant(from, asked, member, warnings, now);
          }
        });
  }

  private static List<String> replacesNobody(
      JoinPolicy.Applicant applicant, JoinPolicy.Cluster known) {
    NodeName name = applicant.node().name();
    return JoinPolicy.meantToReplace(applicant, known).stream()
        .limit(1)
        .map(lost ->
            ("the cluster had no node %s, so this one replaces nothing, and %s is still"
                    + " missing. To take its place, run `koi member remove %s` in the cluster,"
                    + " and join with a new token and `--name %s --replace --force`")
                .formatted(name, lost, name, lost))
        .toList();
  }

  private void grant(
      InetSocketAddress from,
      JoinExchange.Received asked,
      KeyValueStore member,
      List<String> warnings,
      Moment now) {
    Configuration configuration = cluster.self().configuration();
    Set<Endpoint> transport = new LinkedHashSet<>(configuration.cluster().transport());
    transport.addAll(peers.current(member, now).addresses());
    livePaths(now)
        .filter(path -> path.origin() == Path.Origin.LEARNED)
        .forEach(path -> transport.add(endpoint(path.address())));
    SortedSet<NodeName> electors = new TreeSet<>(member.voters());
    if (request(asked).voter()) {
      electors.add(asked.request().name());
    } else {
      electors.remove(asked.request().name());
    }
    JoinAnswer answer =
        new JoinAnswer.Granted(
            configuration.cluster().id(),
            cluster.self().settings().keys().keyFile(),
            configuration.cluster().password(),
            List.copyOf(transport),
            List.copyOf(electors),
            configuration.time().profile(),
            Stream.concat(warnings.stream(), notCopied(configuration).stream()).toList(),
            configuration.cluster().tiebreak(),
            // An older joiner would not understand it.
            Math.min(member.requiredLevel(), asked.request().supportedLevel())
                >= FeatureLevel.DISTANT_NODES,
            formerRole(asked.request(), member),
            request(asked).port());
    grants.put(asked.joinerKey(), answer(from, asked, answer));
    if (grants.size() > MAX_REMEMBERED_GRANTS) {
      grants.pollFirstEntry();
    }
  }

  /** Settings that should be the same on all nodes, and that only a person can have written. */
  private List<String> notCopied(Configuration configuration) {
    String where = "koi.conf on " + cluster.self().settings().name();
    List<String> notes = new ArrayList<>();
    if (configuration.fence() != null) {
      notes.add(
          "the cluster has a fence section: add this node's agent to it in the definition. If the"
              + " section is in "
              + where
              + ", copy it here, and add the agent on all electors");
    }
    Timing lease = configuration.time().lease();
    if (Profile.named(configuration.time().profile())
        .filter(p -> p.lease().equals(lease))
        .isEmpty()) {
      notes.add(
          where + " sets lease times or a class beyond its profile: copy these settings here");
    }
    return notes;
  }

  private void refuse(InetSocketAddress from, JoinExchange.Received asked, String why) {
    if (!asked.joinerKey().equals(lastRefused)) {
      lastRefused = asked.joinerKey();
      diary.warn(
          "Refused node " + asked.request().name() + " from " + AddressText.of(from) + ": " + why);
    }
    answer(from, asked, new JoinAnswer.Refused(why));
  }

  private List<byte[]> answer(
      InetSocketAddress to, JoinExchange.Received asked, JoinAnswer answer) {
    List<byte[]> datagrams = asked.answer(answer, ports.entropy()::fill);
    send(to, datagrams);
    return datagrams;
  }

  private void send(InetSocketAddress to, List<byte[]> datagrams) {
    datagrams.forEach(datagram -> ports.datagrams().send(to, datagram, Priority.BULK));
  }

  private Stream<Path> livePaths(Moment now) {
    return cluster.paths(now).stream()
        .filter(path -> path.origin() != Path.Origin.MULTICAST)
        .filter(path -> now.isBefore(path.heard().plus(Duration.ofSeconds(3))));
  }
}
