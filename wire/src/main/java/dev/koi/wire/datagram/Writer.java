package dev.koi.wire.datagram;

import com.google.protobuf.UnsafeByteOperations;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.ConnectionSync;
import dev.koi.core.message.FailureNote;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.message.NodeHealth;
import dev.koi.core.message.Promise;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.NodeId;
import dev.koi.wire.proto.ClassProto;
import dev.koi.wire.proto.NewsProto;
import dev.koi.wire.proto.Proto;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Records to protobuf. {@link Reader} is its mirror, method by method. */
final class Writer {

  private Writer() {}

  static Proto.Envelope envelope(Message message) {
    Proto.Envelope.Builder b = Proto.Envelope.newBuilder().setVersion(MessageCodec.VERSION);
    switch (message) {
      case Message.Heartbeat m -> b.setHeartbeat(heartbeat(m));
      case Message.Pulse m -> b.setPulse(pulse(m));
      case Message.Unheard m -> b.setUnheard(Proto.Unheard.newBuilder().setBase(m.base()));
      case Message.Report m -> b.setReport(report(m));
      case Message.ReportSeen m ->
          b.setReportSeen(Proto.ReportSeen.newBuilder().setSequence(m.sequence()));
      case Message.Sync m -> SyncFields.write(m, b);
      case Message.News m -> b.setNews(NewsFields.news(m));
      case Message.NewsSeen m ->
          b.setNewsSeen(NewsProto.NewsSeen.newBuilder().setStart(m.start()).setLast(m.last()));
      case ConnectionSync m -> ConnectionMessages.write(m, b);
      case Message.HistoryRequest m -> b.setHistoryRequest(HistoryCodec.write(m));
      case Message.HistoryReply m -> b.setHistoryReply(HistoryCodec.write(m));
      case Message.Renew m -> b.setRenew(renew(m));
      case Message.Lease m -> b.setLease(lease(m));
      case Message.RenewalBatch m -> b.setRenewalBatch(RenewalFields.write(m));
      case Message.LeaseBatch m -> b.setLeaseBatch(RenewalFields.write(m));
      case Message.Revoked m -> b.setRevoked(revoked(m));
      case Message.Released m -> b.setReleased(ProofFields.released(m));
      case Message.Unconfirmed m -> b.setUnconfirmed(unconfirmed(m));
      case Message.Gone m ->
          b.setGone(Proto.Gone.newBuilder().setHolder(Fields.incarnation(m.holder())));
      case Message.ConfirmAsk m -> b.setConfirmAsk(confirmAsk(m));
      case Message.ConfirmReply m -> b.setConfirmReply(confirmReply(m));
      case Message.Ask m -> b.setAsk(ask(m));
      case Message.Answer m -> b.setAnswer(answer(m));
      case Message.Declare m -> b.setDeclare(DeclareFields.write(m));
      case Message.Declared m -> b.setDeclared(DeclareFields.write(m));
      case Message.PositionRequest m -> b.setPositionRequest(PositionMessages.write(m));
      case Message.PrepareRequest m -> b.setPrepareRequest(PrepareMessages.write(m));
      case Message.PrepareReply m -> b.setPrepareReply(PrepareMessages.write(m));
      case Message.PositionReply m -> b.setPositionReply(PositionMessages.write(m));
      case Message.Farewell m -> b.setFarewell(farewell(m));
      case Message.Letter m -> b.setLetter(UnsafeByteOperations.unsafeWrap(m.envelope().toArray()));
    }
    return b.build();
  }

  private static Proto.Ask.Builder ask(Message.Ask m) {
    Proto.Ask.Builder b = Proto.Ask.newBuilder().setId(m.id());
    byte[] text = m.request().getBytes(StandardCharsets.UTF_8);
    return text.length <= Packed.WORTH_IT
        ? b.setRequest(m.request())
        : b.setDeflated(Packed.deflate(text));
  }

  private static Proto.Answer.Builder answer(Message.Answer m) {
    Proto.Answer.Builder b = Proto.Answer.newBuilder().setId(m.id());
    byte[] text = m.response().getBytes(StandardCharsets.UTF_8);
    return text.length <= Packed.WORTH_IT
        ? b.setResponse(m.response())
        : b.setDeflated(Packed.deflate(text));
  }

  private static Proto.Heartbeat heartbeat(Message.Heartbeat m) {
    Proto.Heartbeat.Builder b =
        Proto.Heartbeat.newBuilder()
            .setCard(card(m.card()))
            .setClaim(claim(m.claim()))
            .setMuteNanos(Fields.nanos(m.mute()))
            .setIntervalNanos(Fields.nanos(m.interval()))
            .setPauseNanos(Fields.nanos(m.pause()))
            .setPulse(m.pulse())
            .setEcho(m.echo());
    if (m.agreed() != null) {
      b.setAgreed(AgreedFields.agreed(m.agreed()));
    }
    for (Promise promise : m.promises()) {
      b.addPromises(promise(promise));
    }
    for (NodeId node : m.hears()) {
      b.addHears(Fields.node(node));
    }
    if (m.seat() != null) {
      b.setSeat(seat(m.seat()));
    }
    return b.build();
  }

  private static Proto.Seat.Builder seat(Seat seat) {
    Proto.Seat.Builder b =
        Proto.Seat.newBuilder()
            .setMember(Fields.uuid(seat.member()))
            .setFounded(seat.founded())
            .setFollows(seat.follows())
            .setEtcd(seat.etcd());
    return seat.cluster() == null ? b : b.setCluster(Fields.uuid(seat.cluster()));
  }

  private static Proto.Pulse pulse(Message.Pulse m) {
    Proto.Pulse.Builder b =
        Proto.Pulse.newBuilder()
            .setStart(m.start())
            .setBase(m.base())
            .setSince(m.pulse() - m.base())
            .setIntervalNanos(Fields.nanos(m.interval()))
            .setPauseNanos(Fields.nanos(m.pause()))
            .setEcho(m.echo())
            .setMuteNanos(Fields.nanos(m.mute()))
            .setUptimeNanos(Fields.nanos(m.uptime()));
    for (Duration age : m.ages()) {
      b.addAgeNanos(Fields.nanos(age));
    }
    for (Message.Letter letter : m.letters()) {
      b.addLetters(UnsafeByteOperations.unsafeWrap(letter.envelope().toArray()));
    }
    return b.build();
  }

  static Proto.Report report(Message.Report m) {
    Proto.Report.Builder b = Proto.Report.newBuilder().setSequence(m.sequence());
    if (!m.guards().equals(Safeguards.NONE)) {
      b.setGuards(guards(m.guards()));
    }
    if (!m.health().equals(NodeHealth.NONE)) {
      b.setHealth(HealthFields.health(m.health()));
    }
    for (GroupReport group : m.groups()) {
      b.addGroups(groupReport(group));
    }
    return b.build();
  }

  private static ClassProto.Safeguards.Builder guards(Safeguards guards) {
    ClassProto.Safeguards.Builder b =
        ClassProto.Safeguards.newBuilder()
            .setCgroups(guards.cgroups())
            .setLate(guards.late())
            .setOff(guards.off());
    if (guards.asked() != GroupClass.GRACEFUL) {
      b.setAsked(Words.kind(guards.asked()));
    }
    return guards.device() == null
        ? b
        : b.setDeviceTimeoutNanos(Fields.nanos(guards.device().timeout()));
  }

  private static Proto.Renew renew(Message.Renew m) {
    return Proto.Renew.newBuilder()
        .setGroup(m.group().text())
        .setEpoch(m.epoch().number())
        .setHolder(Fields.incarnation(m.holder()))
        .setNonce(m.nonce())
        .setArming(m.arming())
        .build();
  }

  private static Proto.Lease lease(Message.Lease m) {
    return Proto.Lease.newBuilder()
        .setGroup(m.group().text())
        .setEpoch(m.epoch().number())
        .setHolder(Fields.incarnation(m.holder()))
        .setNonce(m.nonce())
        .setTiming(Fields.timing(m.timing()))
        .setPinned(m.pinned())
        .setContested(m.contested())
        .build();
  }

  private static Proto.Revoked revoked(Message.Revoked m) {
    return Proto.Revoked.newBuilder()
        .setGroup(m.group().text())
        .setEpoch(m.epoch().number())
        .setHolder(Fields.incarnation(m.holder()))
        .setCurrent(m.current().number())
        .build();
  }

  private static Proto.Unconfirmed unconfirmed(Message.Unconfirmed m) {
    return Proto.Unconfirmed.newBuilder()
        .setGroup(m.group().text())
        .setEpoch(m.epoch().number())
        .setHolder(Fields.incarnation(m.holder()))
        .build();
  }

  private static Proto.ConfirmAsk confirmAsk(Message.ConfirmAsk m) {
    Proto.ConfirmAsk.Builder b =
        Proto.ConfirmAsk.newBuilder()
            .setRound(m.round())
            .setGroup(m.group().text())
            .setEpoch(m.epoch().number())
            .setHolder(Fields.incarnation(m.holder()))
            .setTiming(Fields.timing(m.timing()))
            .setFreed(m.freed().number())
            .setArming(m.hold().number())
            .setPin(m.hold().pinned());
    if (m.freedFrom() != null) {
      b.setFreedFrom(Fields.incarnation(m.freedFrom()));
    }
    return b.build();
  }

  private static Proto.ConfirmReply confirmReply(Message.ConfirmReply m) {
    Proto.ConfirmReply.Builder b =
        Proto.ConfirmReply.newBuilder()
            .setRound(m.round())
            .setGroup(m.group().text())
            .setEpoch(m.epoch().number())
            .setConfirmed(m.confirmed())
            .setPinned(m.pinned());
    if (m.standing() != null) {
      b.setStanding(promise(m.standing()));
    }
    return b.build();
  }

  private static Proto.Farewell farewell(Message.Farewell m) {
    Proto.Farewell.Builder b = Proto.Farewell.newBuilder();
    if (m.successor() != null) {
      b.setSuccessor(Fields.node(m.successor()));
    }
    return b.build();
  }

  private static Proto.Card card(Card card) {
    Proto.Card.Builder b =
        Proto.Card.newBuilder()
            .setIncarnation(Fields.incarnation(card.incarnation()))
            .setName(card.name().text())
            .setElector(card.elector())
            .setRunner(card.runner())
            .setPriority(card.priority())
            .setVersion(card.version())
            .setUptimeNanos(Fields.nanos(card.uptime()))
            .setSupportedLevel(SpecFields.optionalLevel(card.supportedLevel()))
            .setDiskFence(card.diskFence())
            .setHighLevel(SpecFields.optionalLevel(card.highWater().level()))
            .setHighEpoch(card.highWater().epoch().number())
            .setHighWaitNanos(Fields.nanos(card.highWater().electorWait()));
    if (card.machine() != null) {
      b.setMachine(ProofFields.machine(card.machine()));
    }
    if (card.zone() != null) {
      b.setZone(card.zone().text());
    }
    return b.setDistant(card.distant()).setMemoryBytes(card.memoryBytes()).build();
  }

  private static Proto.Claim claim(Claim claim) {
    Proto.Claim.Builder b = Proto.Claim.newBuilder();
    switch (claim) {
      case Claim.Listening _ -> b.setListening(Proto.Claim.Listening.getDefaultInstance());
      case Claim.Following f ->
          b.setFollowing(Proto.Claim.Following.newBuilder().setLeader(Fields.node(f.leader())));
      case Claim.Candidate _ -> b.setCandidate(Proto.Claim.Candidate.getDefaultInstance());
      case Claim.Leading l ->
          b.setLeading(
              Proto.Claim.Leading.newBuilder()
                  .setFollowers(l.followers())
                  .setQuorate(l.quorate())
                  .setTerm(l.term()));
    }
    return b.build();
  }

  private static Proto.Promise promise(Promise promise) {
    return Proto.Promise.newBuilder()
        .setGroup(promise.group().text())
        .setEpoch(promise.epoch().number())
        .setHolder(Fields.incarnation(promise.holder()))
        .setTiming(Fields.timing(promise.timing()))
        .setReleased(promise.released())
        .setAgeNanos(Fields.nanos(promise.age()))
        .setPinned(promise.pinned())
        .build();
  }

  private static Proto.FailureNote note(FailureNote note) {
    return Proto.FailureNote.newBuilder()
        .setNumber(note.number())
        .setAtMillis(note.atMillis())
        .setWhat(note.what())
        .build();
  }

  static Proto.GroupReport groupReport(GroupReport group) {
    Proto.GroupReport.Builder b =
        Proto.GroupReport.newBuilder()
            .setGroup(group.group().text())
            .setState(Words.nodeState(group.state()))
            .setHighest(group.highest().number())
            .setDead(group.dead().number())
            .setReady(group.ready())
            .setResting(group.resting())
            .setStray(group.stray())
            .setCleaning(group.cleaning())
            .addAllResources(group.resources())
            .setPrepareTimeoutNanos(group.prepareTimeout().toNanos())
            .setHoldsApart(group.holdsApart())
            .setSettingsDigest(group.digests().settings())
            .setScriptsDigest(group.digests().scripts());
    if (group.exclusion() != null) {
      b.setExclusion(group.exclusion());
    }
    if (group.held() != null) {
      b.setHeld(held(group.held()));
    }
    if (group.sinceFailure() != null) {
      b.setSinceFailureNanos(Fields.nanos(group.sinceFailure()));
    }
    group.failures().forEach(failure -> b.addFailures(note(failure)));
    for (ServiceReport service : group.services()) {
      b.addServices(service(service));
    }
    for (ServiceProblem problem : group.problems()) {
      if (problem.impact() == ServiceProblem.Impact.NOTICE) {
        b.addNotices(HealthFields.problem(problem));
      } else {
        b.addProblems(HealthFields.problem(problem));
      }
    }
    group.digests().services().forEach(digest -> b.addServiceDigests(ServiceDigestFields.write(digest)));
    if (group.replica() != null) {
      b.setReplica(ReplicationFields.report(group.replica()));
    }
    return b.build();
  }

  private static Proto.Held held(Held held) {
    return Proto.Held.newBuilder()
        .setEpoch(held.epoch().number())
        .setTiming(Fields.timing(held.timing()))
        .setPhase(Words.phase(held.phase()))
        .setSuspended(held.continuity() == Held.Continuity.SUSPENDED)
        .setResumed(held.continuity() == Held.Continuity.RESUMED)
        .build();
  }

  private static Proto.ServiceReport service(ServiceReport service) {
    Proto.ServiceReport.Builder b =
        Proto.ServiceReport.newBuilder()
            .setName(service.name().text())
            .setState(Words.serviceState(service.state()))
            .setFailed(service.failed())
            .setUnconfirmed(service.unconfirmed());
    if (service.action() != null) {
      b.setAction(Words.action(service.action()));
    }
    if (service.message() != null) {
      b.setMessage(service.message());
    }
    if (service.ranking() != null) {
      b.setRanking(RankingFields.write(service.ranking()));
    }
    return b.build();
  }
}
