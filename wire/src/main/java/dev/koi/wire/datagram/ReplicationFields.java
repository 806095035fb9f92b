package dev.koi.wire.datagram;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.replication.LagLimit;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.replication.Position;
import dev.koi.core.replication.Replica;
import dev.koi.core.replication.ReplicaFacts;
import dev.koi.core.replication.ReplicaReport;
import dev.koi.core.replication.ReplicaSet;
import dev.koi.core.replication.ReplicationPolicy;
import dev.koi.core.replication.SyncAssignment;
import dev.koi.wire.proto.ReplicationProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes and decodes replica sets and replica reports. Mistakes are told as {@link Fields} does.
 */
public final class ReplicationFields {

  private ReplicationFields() {}

  public static ReplicationProto.DataPosition position(Position position) {
    return ReplicationProto.DataPosition.newBuilder().addAllNumbers(position.numbers()).build();
  }

  public static Position position(ReplicationProto.DataPosition p) {
    return new Position(p.getNumbersList());
  }

  public static ReplicationProto.ReplicaSet set(ReplicaSet set) {
    ReplicationProto.ReplicaSet.Builder b =
        ReplicationProto.ReplicaSet.newBuilder()
            .setVersion(set.version())
            .setEpoch(set.epoch().number())
            .setStart(position(set.start()))
            .setPromoted(set.promoted())
            .setRequired(set.required())
            .setSyncNumber(set.sync().number())
            .setSyncCount(set.sync().count());
    for (Replica member : set.members()) {
      b.addMembers(
          ReplicationProto.ReplicaSet.Member.newBuilder()
              .setNode(Fields.node(member.id()))
              .setName(member.name().text())
              .setMaster(member.equals(set.master()))
              .setStandby(set.sync().standbys().contains(member)));
    }
    for (ReplicaSet.Branch branch : set.history()) {
      b.addHistory(
          ReplicationProto.ReplicaSet.Branch.newBuilder()
              .setEpoch(branch.epoch().number())
              .setLossy(branch.lossy())
              .setPosition(position(branch.position())));
    }
    LagLimit limit = set.lagLimit();
    if (limit != null) {
      var encoded = ReplicationProto.LagLimit.newBuilder().setMax(limit.max());
      b.setLagLimit(limit.master() == null ? encoded : encoded.setMaster(position(limit.master())));
    }
    return b.build();
  }

  public static ReplicaSet set(ReplicationProto.ReplicaSet p) {
    SortedSet<Replica> members = new TreeSet<>();
    SortedSet<Replica> standbys = new TreeSet<>();
    List<Replica> masters = new ArrayList<>();
    for (ReplicationProto.ReplicaSet.Member member : p.getMembersList()) {
      Replica replica = new Replica(Fields.node(member.getNode()), new NodeName(member.getName()));
      Fields.require(members.add(replica), "a member occurs once in a replica set");
      if (member.getStandby()) {
        standbys.add(replica);
      }
      if (member.getMaster()) {
        masters.add(replica);
      }
    }
    Fields.require(masters.size() == 1, "a replica set has one master");
    return new ReplicaSet(
        p.getVersion(),
        new Epoch(p.getEpoch()),
        masters.getFirst(),
        position(p.getStart()),
        p.getPromoted(),
        members,
        p.getRequired(),
        new SyncAssignment(p.getSyncNumber(), standbys, p.getSyncCount()),
        p.getHistoryList().stream()
            .map(b ->
                new ReplicaSet.Branch(
                    new Epoch(b.getEpoch()), position(b.getPosition()), b.getLossy()))
            .toList(),
        p.hasLagLimit() ? lagLimit(p.getLagLimit()) : null);
  }

  private static LagLimit lagLimit(ReplicationProto.LagLimit p) {
    Fields.require(p.getMax() >= 0, "a lag limit is below 2^63");
    return new LagLimit(p.getMax(), p.hasMaster() ? position(p.getMaster()) : null);
  }

  static ReplicationProto.ReplicaReport report(ReplicaReport report) {
    ReplicationProto.ReplicaReport.Builder b =
        ReplicationProto.ReplicaReport.newBuilder()
            .setSyncReplicas(report.policy().syncReplicas())
            .setBlocks(report.policy().blocks())
            .setHasSyncScript(report.policy().hasSyncScript())
            .setState(state(report.state()))
            .setLineage(report.lineage().number())
            .setNeverAcknowledges(!report.policy().mayAcknowledge())
            .setRequiresOtherZone(report.policy().otherZone() == OtherZone.REQUIRE)
            .setIgnoresZones(report.policy().otherZone() == OtherZone.OFF)
            .setWiped(report.wiped());
    Long maxLag = report.policy().maxLag();
    if (maxLag != null) {
      b.setMaxLag(maxLag);
    }
    if (report.lag() != null) {
      b.setLag(report.lag());
    }
    if (report.lagSeconds() != null) {
      b.setLagSeconds(report.lagSeconds());
    }
    if (!report.facts().equals(ReplicaFacts.NONE)) {
      b.setFacts(facts(report.facts()));
    }
    if (report.position() != null) {
      b.setPosition(position(report.position()));
    }
    ReplicaReport.Applied applied = report.applied();
    if (applied != null) {
      b.setApplied(
          ReplicationProto.ReplicaReport.Applied.newBuilder()
              .setNumber(applied.number())
              .setPosition(position(applied.position())));
    }
    ReplicaReport.FinalAnswer answer = report.answer();
    if (answer != null) {
      var given =
          ReplicationProto.ReplicaReport.FinalAnswer.newBuilder()
              .setVacancy(answer.vacancy().number())
              .setBacklog(answer.backlog())
              .setVersion(answer.version());
      if (answer.reached() != null) {
        given.setReached(position(answer.reached()));
      }
      b.setAnswer(
          answer.position() == null ? given : given.setPosition(position(answer.position())));
    }
    return b.build();
  }

  static ReplicaReport report(ReplicationProto.ReplicaReport p) {
    var applied = p.getApplied();
    var answer = p.getAnswer();
    return new ReplicaReport(
        new ReplicationPolicy(
            p.getSyncReplicas(),
            p.getBlocks(),
            p.getHasSyncScript(),
            !p.getNeverAcknowledges(),
            p.hasMaxLag() ? Long.valueOf(p.getMaxLag()) : null,
            otherZone(p)),
        state(p.getState()),
        new Epoch(p.getLineage()),
        p.hasPosition() ? position(p.getPosition()) : null,
        p.getWiped(),
        p.hasApplied()
            ? new ReplicaReport.Applied(applied.getNumber(), position(applied.getPosition()))
            : null,
        p.hasAnswer()
            ? new ReplicaReport.FinalAnswer(
                new Epoch(answer.getVacancy()),
                answer.hasPosition() ? position(answer.getPosition()) : null,
                answer.hasReached() ? position(answer.getReached()) : null,
                answer.getBacklog(),
                answer.getVersion())
            : null,
        p.hasLag() ? Long.valueOf(p.getLag()) : null,
        p.hasLagSeconds() ? Long.valueOf(p.getLagSeconds()) : null,
        p.hasFacts() ? facts(p.getFacts()) : ReplicaFacts.NONE);
  }

  private static OtherZone otherZone(ReplicationProto.ReplicaReport p) {
    if (p.getRequiresOtherZone()) {
      return OtherZone.REQUIRE;
    }
    return p.getIgnoresZones() ? OtherZone.OFF : OtherZone.PREFER;
  }

  private static ReplicationProto.ReplicaFacts facts(ReplicaFacts facts) {
    var b =
        ReplicationProto.ReplicaFacts.newBuilder()
            .setRestartPending(Objects.requireNonNullElse(facts.restartPending(), ""))
            .setMasterFirst(facts.masterFirst())
            .addAllSetAside(facts.setAside())
            .addAllSoleCopies(facts.soleCopies())
            .setWithoutBackups(facts.withoutBackups());
    if (facts.settings() != null) {
      b.setNamesSettings(true);
      facts
          .settings()
          .forEach((name, digest) ->
              b.addSettings(
                  ReplicationProto.ReplicaFacts.Setting.newBuilder()
                      .setName(name)
                      .setDigest(digest)));
    }
    if (facts.usable() != null) {
      b.setUsable(facts.usable());
    }
    if (facts.lastBackup() != null) {
      b.setLastBackup(facts.lastBackup());
    }
    if (facts.archiverFailing() != null) {
      b.setArchiverFailing(facts.archiverFailing());
    }
    return b.build();
  }

  private static ReplicaFacts facts(ReplicationProto.ReplicaFacts p) {
    SortedMap<String, Integer> settings = new TreeMap<>();
    p.getSettingsList().forEach(setting -> settings.put(setting.getName(), setting.getDigest()));
    return new ReplicaFacts(
        p.getRestartPending().isEmpty() ? null : p.getRestartPending(),
        p.getMasterFirst(),
        p.getNamesSettings() ? settings : null,
        p.hasLastBackup() ? Long.valueOf(p.getLastBackup()) : null,
        p.hasArchiverFailing() ? Boolean.valueOf(p.getArchiverFailing()) : null,
        p.getSetAsideList(),
        p.getSoleCopiesList(),
        p.getWithoutBackups(),
        false,
        p.getUsable().isEmpty() ? null : p.getUsable());
  }

  private static ReplicationProto.ReplicaReport.State state(ReplicaReport.State state) {
    return switch (state) {
      case IDLE -> ReplicationProto.ReplicaReport.State.STATE_IDLE;
      case JOINING -> ReplicationProto.ReplicaReport.State.STATE_JOINING;
      case FOLLOW_FAILED -> ReplicationProto.ReplicaReport.State.STATE_FOLLOW_FAILED;
      case FOLLOWING -> ReplicationProto.ReplicaReport.State.STATE_FOLLOWING;
      case MASTER -> ReplicationProto.ReplicaReport.State.STATE_MASTER;
    };
  }

  private static ReplicaReport.State state(ReplicationProto.ReplicaReport.State state) {
    return switch (state) {
      case STATE_IDLE -> ReplicaReport.State.IDLE;
      case STATE_JOINING -> ReplicaReport.State.JOINING;
      case STATE_FOLLOW_FAILED -> ReplicaReport.State.FOLLOW_FAILED;
      case STATE_FOLLOWING -> ReplicaReport.State.FOLLOWING;
      case STATE_MASTER -> ReplicaReport.State.MASTER;
      case STATE_UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalArgumentException("a replica has a state");
    };
  }
}
