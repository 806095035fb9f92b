package dev.koi.wire.datagram;

import com.google.protobuf.ByteString;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.collect.Bytes;
import dev.koi.core.lease.Arming;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.FailureNote;
import dev.koi.core.message.GroupDigests;
import dev.koi.core.message.GroupReport;
import dev.koi.core.message.Held;
import dev.koi.core.message.Message;
import dev.koi.core.message.Promise;
import dev.koi.core.message.Seat;
import dev.koi.core.message.ServiceReport;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.name.ZoneName;
import dev.koi.wire.proto.ClassProto;
import dev.koi.wire.proto.Proto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Protobuf to records. A part that is missing reads as empty, and an empty name, id or timing is
 * refused by its own record: so what a message cannot do without is checked where it is defined.
 */
final class Reader {

  private Reader() {}

  static Message message(Proto.Envelope envelope) throws UnknownMessageKind {
    return switch (envelope.getKindCase()) {
      case HEARTBEAT -> heartbeat(envelope.getHeartbeat());
      case PULSE -> pulse(envelope.getPulse());
      case UNHEARD -> new Message.Unheard(envelope.getUnheard().getBase());
      case REPORT -> report(envelope.getReport());
      case REPORT_SEEN -> new Message.ReportSeen(envelope.getReportSeen().getSequence());
      case STATE_CHANGES -> SyncFields.read(envelope.getStateChanges());
      case STATE_REQUEST -> SyncFields.read(envelope.getStateRequest());
      case STATE_PAGE -> SyncFields.read(envelope.getStatePage());
      case REPORT_DELTA -> SyncFields.read(envelope.getReportDelta());
      case REPORT_NEXT -> SyncFields.read(envelope.getReportNext());
      case NEWS -> NewsFields.news(envelope.getNews());
      case NEWS_SEEN ->
          new Message.NewsSeen(envelope.getNewsSeen().getStart(), envelope.getNewsSeen().getLast());
      case CONNECTION_LISTS -> ConnectionMessages.read(envelope.getConnectionLists());
      case LOCATE -> ConnectionMessages.read(envelope.getLocate());
      case LOCATED -> ConnectionMessages.read(envelope.getLocated());
      case HISTORY_REQUEST -> HistoryCodec.read(envelope.getHistoryRequest());
      case HISTORY_REPLY -> HistoryCodec.read(envelope.getHistoryReply());
      case RENEW -> renew(envelope.getRenew());
      case LEASE -> lease(envelope.getLease());
      case RENEWAL_BATCH -> RenewalFields.read(envelope.getRenewalBatch());
      case LEASE_BATCH -> RenewalFields.read(envelope.getLeaseBatch());
      case REVOKED -> revoked(envelope.getRevoked());
      case RELEASED -> ProofFields.released(envelope.getReleased());
      case UNCONFIRMED -> unconfirmed(envelope.getUnconfirmed());
      case GONE -> new Message.Gone(Fields.incarnation(envelope.getGone().getHolder()));
      case CONFIRM_ASK -> confirmAsk(envelope.getConfirmAsk());
      case CONFIRM_REPLY -> confirmReply(envelope.getConfirmReply());
      case ASK -> ask(envelope.getAsk());
      case ANSWER -> answer(envelope.getAnswer());
      case DECLARE -> DeclareFields.read(envelope.getDeclare());
      case DECLARED -> DeclareFields.read(envelope.getDeclared());
      case POSITION_REQUEST -> PositionMessages.read(envelope.getPositionRequest());
      case PREPARE_REQUEST -> PrepareMessages.read(envelope.getPrepareRequest());
      case PREPARE_REPLY -> PrepareMessages.read(envelope.getPrepareReply());
      case POSITION_REPLY -> PositionMessages.read(envelope.getPositionReply());
      case FAREWELL -> farewell(envelope.getFarewell());
      case LETTER -> letter(envelope.getLetter());
      case KIND_NOT_SET -> throw new UnknownMessageKind("no kind that this version knows");
    };
  }

  private static Message ask(Proto.Ask p) {
    boolean whole = p.getDeflated().isEmpty();
    return new Message.Ask(p.getId(), whole ? p.getRequest() : Packed.inflate(p.getDeflated()));
  }

  private static Message answer(Proto.Answer p) {
    boolean whole = p.getDeflated().isEmpty();
    return new Message.Answer(p.getId(), whole ? p.getResponse() : Packed.inflate(p.getDeflated()));
  }

  private static Message heartbeat(Proto.Heartbeat p) {
    return new Message.Heartbeat(
        card(p.getCard()),
        claim(p.getClaim()),
        p.hasAgreed() ? AgreedFields.agreed(p.getAgreed()) : null,
        p.getPromisesList().stream().map(Reader::promise).toList(),
        Fields.duration(p.getMuteNanos()),
        p.getHearsList().stream().map(Fields::node).toList(),
        p.getPulse(),
        p.getEcho(),
        p.hasSeat() ? seat(p.getSeat()) : null,
        Fields.duration(p.getIntervalNanos()),
        pause(p.getPauseNanos()));
  }

  /** Timers add to it. Two of the slowest heartbeats are the longest that a node announces. */
  private static Duration pause(long nanos) {
    Duration pause = Fields.duration(nanos);
    Fields.require(pause.toHours() <= 2, "a pause is a few heartbeats long");
    return pause;
  }

  private static Seat seat(Proto.Seat p) {
    boolean named = !p.getCluster().isEmpty();
    Fields.require(named || !p.getFounded(), "who belongs to a cluster says to which");
    return new Seat(
        Fields.uuid(p.getMember()),
        named ? Fields.uuid(p.getCluster()) : null,
        p.getFounded(),
        p.getFollows(),
        p.getEtcd());
  }

  private static Message pulse(Proto.Pulse p) {
    List<Duration> ages = new ArrayList<>(p.getAgeNanosCount());
    for (long nanos : p.getAgeNanosList()) {
      ages.add(Fields.duration(nanos));
    }
    List<Message.Letter> letters = new ArrayList<>(p.getLettersCount());
    for (int i = 0; i < p.getLettersCount(); i++) {
      letters.add(letter(p.getLetters(i)));
    }
    return new Message.Pulse(
        p.getStart(),
        p.getBase(),
        p.getBase() + p.getSince(),
        p.getEcho(),
        Fields.duration(p.getMuteNanos()),
        Fields.duration(p.getUptimeNanos()),
        ages,
        Fields.duration(p.getIntervalNanos()),
        pause(p.getPauseNanos()),
        letters);
  }

  private static Message.Letter letter(ByteString bytes) {
    return new Message.Letter(Bytes.wrap(bytes.toByteArray()));
  }

  static Message.Report report(Proto.Report p) {
    return new Message.Report(
        p.getSequence(),
        p.getGroupsList().stream().map(Reader::groupReport).toList(),
        guards(p.getGuards()),
        HealthFields.health(p.getHealth()));
  }

  private static Safeguards guards(ClassProto.Safeguards p) {
    Watchdog device =
        p.hasDeviceTimeoutNanos() ? new Watchdog(Fields.duration(p.getDeviceTimeoutNanos())) : null;
    GroupClass asked = p.hasAsked() ? Words.kind(p.getAsked()) : GroupClass.GRACEFUL;
    return new Safeguards(p.getCgroups(), device, p.getLate(), asked, p.getOff());
  }

  private static Message renew(Proto.Renew p) {
    return new Message.Renew(
        new GroupName(p.getGroup()),
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        p.getNonce(),
        p.getArming());
  }

  private static Message lease(Proto.Lease p) {
    return new Message.Lease(
        new GroupName(p.getGroup()),
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        p.getNonce(),
        Fields.timing(p.getTiming()),
        p.getPinned(),
        p.getContested());
  }

  private static Message revoked(Proto.Revoked p) {
    return new Message.Revoked(
        new GroupName(p.getGroup()),
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        new Epoch(p.getCurrent()));
  }

  private static Message unconfirmed(Proto.Unconfirmed p) {
    return new Message.Unconfirmed(
        new GroupName(p.getGroup()), new Epoch(p.getEpoch()), Fields.incarnation(p.getHolder()));
  }

  private static Message confirmAsk(Proto.ConfirmAsk p) {
    return new Message.ConfirmAsk(
        p.getRound(),
        new GroupName(p.getGroup()),
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        Fields.timing(p.getTiming()),
        new Epoch(p.getFreed()),
        p.hasFreedFrom() ? Fields.incarnation(p.getFreedFrom()) : null,
        new Arming(p.getArming(), p.getPin()));
  }

  private static Message confirmReply(Proto.ConfirmReply p) {
    return new Message.ConfirmReply(
        p.getRound(),
        new GroupName(p.getGroup()),
        new Epoch(p.getEpoch()),
        p.getConfirmed(),
        p.getPinned(),
        p.hasStanding() ? promise(p.getStanding()) : null);
  }

  private static Message farewell(Proto.Farewell p) {
    return new Message.Farewell(p.hasSuccessor() ? Fields.node(p.getSuccessor()) : null);
  }

  private static Card card(Proto.Card p) {
    return new Card(
        Fields.incarnation(p.getIncarnation()),
        new NodeName(p.getName()),
        p.getElector(),
        p.getRunner(),
        p.getPriority(),
        p.getVersion(),
        Fields.duration(p.getUptimeNanos()),
        p.hasMachine() ? ProofFields.machine(p.getMachine()) : null,
        new HighWater(
            new Epoch(p.getHighEpoch()),
            Fields.duration(p.getHighWaitNanos()),
            SpecFields.levelOrInitial(p.getHighLevel())),
        SpecFields.levelOrInitial(p.getSupportedLevel()),
        p.getDiskFence(),
        p.getZone().isEmpty() ? null : new ZoneName(p.getZone()),
        p.getDistant(),
        p.getMemoryBytes());
  }

  private static Claim claim(Proto.Claim p) {
    return switch (p.getKindCase()) {
      case LISTENING -> new Claim.Listening();
      case FOLLOWING -> new Claim.Following(Fields.node(p.getFollowing().getLeader()));
      case CANDIDATE -> new Claim.Candidate();
      case LEADING -> leading(p.getLeading());
      case KIND_NOT_SET ->
          throw new IllegalArgumentException("a claim that this version does not know");
    };
  }

  private static Claim leading(Proto.Claim.Leading p) {
    Fields.require(p.getFollowers() >= 0, "followers are less than 2^31");
    Fields.require(p.getTerm() >= 0, "a term is less than 2^63");
    return new Claim.Leading(p.getFollowers(), p.getQuorate(), p.getTerm());
  }

  private static Promise promise(Proto.Promise p) {
    return new Promise(
        new GroupName(p.getGroup()),
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        Fields.timing(p.getTiming()),
        p.getReleased(),
        Fields.duration(p.getAgeNanos()),
        p.getPinned());
  }

  private static FailureNote note(Proto.FailureNote p) {
    return new FailureNote(p.getNumber(), p.getAtMillis(), p.getWhat());
  }

  private static GroupReport groupReport(Proto.GroupReport p) {
    return new GroupReport(
        new GroupName(p.getGroup()),
        Words.nodeState(p.getState()),
        new Epoch(p.getHighest()),
        new Epoch(p.getDead()),
        p.hasHeld() ? held(p.getHeld()) : null,
        p.getReady(),
        p.getResting(),
        p.getStray(),
        p.getCleaning(),
        p.hasSinceFailureNanos() ? Fields.duration(p.getSinceFailureNanos()) : null,
        p.getServicesList().stream().map(Reader::service).toList(),
        p.getFailuresList().stream().map(Reader::note).toList(),
        HealthFields.problems(p),
        new GroupDigests(
            p.getSettingsDigest(),
            p.getScriptsDigest(),
            p.getServiceDigestsList().stream().map(ServiceDigestFields::read).toList()),
        p.hasReplica() ? ReplicationFields.report(p.getReplica()) : null,
        p.getResourcesList(),
        p.getExclusion().isEmpty() ? null : p.getExclusion(),
        Fields.duration(p.getPrepareTimeoutNanos()),
        p.getHoldsApart());
  }

  private static Held held(Proto.Held p) {
    Held.Continuity serving = p.getResumed() ? Held.Continuity.RESUMED : Held.Continuity.STEADY;
    return new Held(
        new Epoch(p.getEpoch()), Fields.timing(p.getTiming()), Words.phase(p.getPhase()),
        p.getSuspended() ? Held.Continuity.SUSPENDED : serving);
  }

  private static ServiceReport service(Proto.ServiceReport p) {
    return new ServiceReport(
        new ServiceName(p.getName()),
        Words.serviceState(p.getState()),
        p.hasAction() ? Words.action(p.getAction()) : null,
        p.getFailed(),
        p.hasMessage() ? p.getMessage() : null,
        p.hasRanking() ? RankingFields.read(p.getRanking()) : null,
        p.getUnconfirmed());
  }
}
